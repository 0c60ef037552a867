// HNSW by Malkov & Yashunin (arXiv 1603.09320): each row is linked to near rows in different directions. Levels are built from the top: the
// graph of a level is where the next one begins. Many new rows get their candidates from a partition (ADR 0103). Few are inserted in batches
// (ADR 0082), and may then choose their links again (ADR 0049). Rows that a narrow walk does not find get a link from where it ends.
// Large groups of identical rows take no part in this, and are attached at the end (ADR 0052).
#include "storage/index/graph_build.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <optional>
#include <random>
#include <utility>
#include <vector>

#include "base/limits.hpp"
#include "base/time_slice.hpp"
#include "storage/index/build_progress.hpp"
#include "storage/index/duplicate_rows.hpp"
#include "storage/index/graph_search.hpp"
#include "storage/index/link_candidates.hpp"
#include "storage/index/neighbor_selector.hpp"
#include "storage/index/readable_row.hpp"
#include "storage/index/spare_cores.hpp"
#include "storage/index/until_found.hpp"
#include "storage/index/vector_codes.hpp"

namespace waggle {
namespace {

// A row that has room for more links takes those, too, to which no neighbour is this many times nearer, by squares (DiskANN's alpha).
constexpr float slack = 1.3f;
// When it chooses again, it has fewer to choose from, and takes nearly any to fill its list.
constexpr float slack_again = 2;
// All rows choose again when one of so many is new.
constexpr std::size_t new_one_of = 4;
// A walk with this beam shall find each row by its own vector.
constexpr std::size_t narrow_ef = 4;
// Upper levels only lead to where a search begins, and are built with a part of `ef_construction`.
constexpr std::size_t upper_ef_one_of = 3;
// A batch adds one row for so many (Manohar et al., arXiv 2305.04359).
constexpr std::size_t batch_one_of = 64, batch_rows_max = 16384;
// Less work is not worth a thread. Each share of the lists reads all changes, so there are few.
constexpr std::size_t rows_per_task = 8, changes_per_task = 1024, shares_max = 16;
constexpr std::size_t links_ahead = 16;
// An insertion by codes saves what coding so many rows costs.
constexpr std::size_t coded_per_insertion = 128;

class graph_builder {
 public:
  graph_builder(const vector_block& block, const hnsw_params& params, const std::atomic<bool>& cancel)
      : block_(block),
        duplicates_(block),
        m_(params.m),
        own_(m_ + m_ / 8),
        ef_(std::max<std::size_t>(params.ef_construction, params.m)),
        cancel_(cancel),
        stride_(graph_view::stride_for(params.m)),
        level0_(block.count * stride_, no_row),
        offsets_(block.count + 1, 0) {
    block_.codes = nullptr;
    if (duplicates_.rows() + 2 > block.count) duplicates_ = {};  // there would be no graph to attach them to
    if (block.measure == metric::dot) measure_lengths();
    draw_levels();
    upper_.resize(std::size_t{offsets_.back()} * m_, no_row);
    view_ = {static_cast<std::uint32_t>(block.count), m_, stride_, order_.front(), level_of(order_.front()),
             level0_, offsets_, upper_};
    for (std::size_t slot = 0; slot < parallel_slots(); ++slot) workers_.push_back({{}, neighbor_selector(block_, lengths_)});
  }

  /// False: cancelled.
  bool run(const earlier_graph* earlier, const build_checkpoints& checkpoints) {
    std::size_t done = 1;  // the entry point
    for (std::uint32_t level = view_.max_level; level > 0; --level) {
      const auto end = static_cast<std::size_t>(std::ranges::partition_point(order_, [&](auto row) { return level_of(row) >= level; }) - order_.begin());
      while (done < end && !cancelled()) done += insert_batch(std::span(order_).subspan(done, end - done), done, level);
      for_each_row(end, [&](worker& w, std::size_t i) { keep_list(w, order_[i], level); });
    }
    if (cancelled()) return false;
    std::vector<bool> linked(block_.count, false);
    if (earlier) take_over(without_duplicates(*earlier), linked);
    link_level0(linked, earlier ? earlier->unrefined : 0, earlier ? 0 : done, checkpoints);
    make_findable(linked);
    if (cancelled() || !reach_all()) return false;
    for (const auto& group : duplicates_.groups()) attach(group);
    return true;
  }

  graph_data result() && {
    return {m_, view_.entry_point, view_.max_level, std::move(level0_), std::move(offsets_), std::move(upper_)};
  }

 private:
  /// What one thread needs for itself.
  struct alignas(64) worker {
    search_scratch scratch;
    neighbor_selector near;
  };

  /// `work(worker, i)` for each i < count, in any order and on spare cores too, until the build is cancelled.
  template <class Work>
  void for_each_row(std::size_t count, Work work, std::size_t grain = rows_per_task) {
    parallel_for(count, grain, [&](std::size_t slot, std::size_t first, std::size_t end) {
      for (auto i = first; i < end && !cancelled(); ++i) {
        end_slice_if_over();
        work(workers_[slot], i);
      }
    });
  }

  /// For changes to many lists: `work(worker, owns)` changes those of the rows for which `owns` holds. One call makes all changes to a
  /// list, so their order does not depend on the threads.
  template <class Work>
  void for_each_share_of_lists(std::size_t changes, Work work) {
    const auto shares = static_cast<std::uint32_t>(changes < changes_per_task ? 1 : std::min(workers_.size(), shares_max));
    for_each_row(shares, [&](worker& w, std::size_t share) { work(w, [shares, share](std::uint32_t row) { return row % shares == share; }); }, 1);
  }

  bool cancelled() const { return cancel_.load(std::memory_order_relaxed); }
  static std::span<const std::uint32_t> links_of(const graph_view& graph, std::uint32_t row) {
    const std::uint32_t* list = graph.level0_list(row);
    // An earlier graph is mapped. If it is zeroed or damaged now, the build is discarded, but has to get to its end.
    if (list[0] == list[1]) return {list, list};
    return {list, std::find_if(list, list + graph.stride, [&graph](std::uint32_t to) { return to >= graph.count; })};
  }
  const std::vector<std::uint32_t>& all_rows() const { return by_cell_.empty() ? order_ : by_cell_; }
  std::uint32_t level_of(std::uint32_t row) const { return offsets_[row + 1] - offsets_[row]; }
  std::uint32_t* list_of(std::uint32_t row) { return level0_.data() + std::size_t{row} * stride_; }
  prepared_query query_of(std::uint32_t row) const { return {block_.measure, {readable_row(block_, row), block_.dimension}}; }

  void measure_lengths() {
    for (std::size_t r = 0; r < block_.count; ++r) {
      end_slice_if_over();
      const double inverse = inverse_norm({readable_row(block_, r), block_.dimension});
      lengths_.push_back(inverse > 0 ? 1 / inverse : 0);
    }
  }

  /// Rows are shuffled, because they often arrive sorted by topic and such an order links clusters badly; those of higher
  /// levels come first.
  void draw_levels() {
    std::mt19937_64 random(789);
    const double per_level = 1 / std::log(static_cast<double>(m_));
    for (std::size_t r = 0; r < block_.count; ++r) {
      end_slice_if_over();
      const double u = (static_cast<double>(random() >> 11) + 1) * 0x1p-53;
      const auto level = duplicates_.contains(static_cast<std::uint32_t>(r)) ? 0 : static_cast<std::uint32_t>(-std::log(u) * per_level);
      offsets_[r + 1] = offsets_[r] + std::min(level, graph_view::levels_max - 1);
    }
    order_.resize(block_.count);
    std::iota(order_.begin(), order_.end(), 0u);
    std::erase_if(order_, [this](auto row) { return duplicates_.contains(row); });
    for (std::size_t i = order_.size(); i > 1; --i) std::swap(order_[i - 1], order_[random() % i]);
    std::stable_sort(order_.begin(), order_.end(), [&](auto a, auto b) { return level_of(a) > level_of(b); });
  }

  /// Walks by codes are cheaper, where codes keep the order: the rows that have links show it.
  void choose_codes() {
    if (block_.dimension > vector_codes::dimension_max || block_.measure == metric::manhattan) return;
    if (keep_order(codes_.emplace(block_), view_, block_)) block_.codes = &*codes_;
  }

  earlier_graph without_duplicates(earlier_graph earlier) const {
    std::ranges::replace_if(earlier.rows, [this](auto row) { return duplicates_.contains(row); }, no_row);
    return earlier;
  }

  /// Chains identical rows behind the nearest rows that have room, for readers that look for them in the graph.
  void attach(std::span<const std::uint32_t> group) {
    end_slice_if_over();
    const prepared_query query = query_of(group.front());
    const auto nearest = walk_graph(view_, exact_distances(block_, query), ef_, {}, workers_.front().scratch).nearest;
    for (std::size_t i = 1; i < group.size(); ++i) *list_of(group[i - 1]) = group[i];
    std::size_t links = 0;
    for (const neighbor& n : nearest)
      if (links < m_ && link_if_room(n.row, group.front(), stride_)) ++links;
    // Where no list has room, the chain is spliced into a link.
    *list_of(group.back()) = links != 0 ? nearest.front().row : std::exchange(list_of(nearest.front().row)[stride_ - 1], group.front());
  }

  /// A link to a row that is gone goes to the nearest of that row's neighbours instead. A row that has lost most of them is not `linked`.
  void take_over(const earlier_graph& earlier, std::vector<bool>& linked) {
    for (std::uint32_t was = 0; was < earlier.graph.count && !cancelled(); ++was) {
      const std::uint32_t row = earlier.rows[was];
      if (row == no_row) continue;
      end_slice_if_over();
      const auto links = links_of(earlier.graph, was);
      std::uint32_t *const list = list_of(row), *end = list;
      for (const auto to : links)
        if (earlier.rows[to] != no_row) *end++ = earlier.rows[to];
      linked[row] = 2 * static_cast<std::size_t>(end - list) > links.size();
      for (const auto gone : links) {
        if (earlier.rows[gone] != no_row || !linked[row]) continue;
        auto& near = workers_.front().near;
        near.candidates.clear();
        for (const auto behind : links_of(earlier.graph, gone))
          if (const auto other = earlier.rows[behind]; other != no_row && other != row && std::find(list, end, other) == end) near.candidates.push_back({0, other});
        if (near.candidates.empty()) continue;
        near.measure(query_of(row));
        *end++ = near.candidates.front().row;
      }
      std::fill(end, list + stride_, no_row);
    }
  }

  /// `kept` rows have the links of an earlier graph; it is cleared if all rows choose again. The first `upper` rows know one another.
  void link_level0(std::vector<bool>& kept, std::size_t unrefined, std::size_t upper, const build_checkpoints& checkpoints) {
    const std::size_t rows = order_.size(), new_rows = rows - static_cast<std::size_t>(std::ranges::count(kept, true));
    const bool resumes = unrefined != 0, refines = resumes || new_one_of * new_rows >= rows;
    const bool partitions = link_candidates::is_cheaper(new_rows, rows, block_.dimension);
    build_progress progress(view_, checkpoints, kept, unrefined);
    if (resumes) link_back(order_);  // a build by partition does this after its last checkpoint
    if (partitions) link_by_partition(refines && !resumes ? std::vector(block_.count, false) : kept, progress);
    if (cancelled()) return;
    if (refines || coded_per_insertion * new_rows >= rows) choose_codes();
    if (!partitions) insert_the_rest(upper, progress);
    if (partitions ? resumes : refines) link_again();
    if (refines) kept.assign(block_.count, false);
  }

  /// The rows that are not `kept` pick their links among all. Those of upper levels bring far candidates, which connect clusters.
  void link_by_partition(const std::vector<bool>& kept, build_progress& progress) {
    link_candidates found(block_, order_, {m_, static_cast<std::uint32_t>(ef_)}, cancel_);
    auto rows = by_cell_ = found.rows_by_cell();
    std::erase_if(rows, [&](auto row) { return kept[row]; });
    for (std::span<const std::uint32_t> rest(rows); !rest.empty();) {
      const auto batch = found.search_batch(rest);
      for_each_row(batch.size(), [&](worker& w, std::size_t i) {
        found.candidates_of(i, w.near.candidates);
        measure_with_links(w, batch[i], query_of(batch[i]));
        std::uint32_t* list = list_of(batch[i]);
        std::fill(std::ranges::transform(w.near.pick(batch[i], own_, slack), list, &neighbor::row).out, list + stride_, no_row);
      });
      if (cancelled()) return;
      progress.add(batch);
      rest = rest.subspan(batch.size());
    }
    link_back(rows);
  }

  /// The rows that `rows` have picked link back, first to those that picked them first. Only lists of other rows make room for that.
  void link_back(std::span<const std::uint32_t> rows) {
    std::vector<std::uint16_t> picks(block_.count, 0);
    const auto count_picks = [&](worker&, std::size_t i) { picks[rows[i]] = static_cast<std::uint16_t>(links_of(view_, rows[i]).size()); };
    for_each_row(rows.size(), count_picks, changes_per_task);
    for_each_share_of_lists(rows.size() * own_, [&](worker& w, auto owns) {
      for (std::size_t rank = 0; rank < own_; ++rank)
        for (std::size_t i = 0; i < rows.size() && !cancelled(); ++i) {
          if (i % links_ahead == 0) end_slice_if_over();
          __builtin_prefetch(list_of(rows[std::min(i + links_ahead, rows.size() - 1)]) + rank);
          const auto to = rank < picks[rows[i]] ? list_of(rows[i])[rank] : no_row;
          if (to != no_row && owns(to) && !link_if_room(to, rows[i], 2 * m_) && picks[to] == 0) link(w, to, rows[i]);
        }
    });
  }

  void insert_the_rest(std::size_t upper, build_progress& progress) {
    progress.add(std::span(order_).first(upper));
    std::vector<std::uint32_t> rest;
    std::ranges::copy_if(order_, std::back_inserter(rest), [&](auto row) { return !progress.has(row); });
    for (std::span<const std::uint32_t> rows(rest); !rows.empty();) {
      const auto count = insert_batch(rows, progress.unrefined(), 0);
      if (cancelled()) return;
      progress.add(rows.first(count));
      rows = rows.subspan(count);
    }
  }

  /// Inserts the first of `rows`, and returns how many. They do not see one another, so they are few beside the `fresh` rows before
  /// them: the rows of an earlier graph may all lie elsewhere.
  std::size_t insert_batch(std::span<const std::uint32_t> rows, std::size_t fresh, std::uint32_t level) {
    rows = rows.first(std::min(rows.size(), std::clamp<std::size_t>(fresh / batch_one_of, 1, batch_rows_max)));
    std::vector<std::uint32_t> picks(rows.size() * m_, no_row);
    for_each_row(rows.size(), [&](worker& w, std::size_t i) { std::ranges::transform(links_for(w, rows[i], level), &picks[i * m_], &neighbor::row); });
    for_each_share_of_lists(picks.size(), [&](worker& w, auto owns) {
      for (std::size_t i = 0; i < picks.size() && !cancelled(); ++i) {
        if (i % m_ == 0) end_slice_if_over();
        if (i + links_ahead < picks.size() && picks[i + links_ahead] != no_row && owns(picks[i + links_ahead])) __builtin_prefetch(list_of(picks[i + links_ahead]));
        if (picks[i] == no_row) continue;
        if (owns(rows[i / m_])) link(w, rows[i / m_], picks[i]);
        if (owns(picks[i])) link(w, picks[i], rows[i / m_]);
      }
    });
    return rows.size();
  }

  std::span<const neighbor> links_for(worker& w, std::uint32_t row, std::uint32_t level) const {
    const prepared_query query = query_of(row);
    const std::size_t ef = level == 0 ? ef_ : std::max<std::size_t>(ef_ / upper_ef_one_of, std::min<std::size_t>(ef_, 4 * m_));
    const auto nearest = walk_graph(view_, *fastest_distances(block_, query), ef, {}, w.scratch, level).nearest;
    w.near.candidates.assign(nearest.begin(), nearest.end());
    std::erase_if(w.near.candidates, [row](const neighbor& n) { return n.row == row; });
    if (block_.codes) w.near.measure(query);
    return w.near.pick(row, m_, slack);
  }

  /// Each row keeps what it picks now. The room that is left goes to links back.
  void link_again() {
    const auto& rows = all_rows();
    std::vector<std::uint32_t> picks(rows.size() * own_, no_row);
    for_each_row(rows.size(), [&](worker& w, std::size_t i) {
      gather_around(w, rows[i]);
      std::ranges::transform(w.near.pick(rows[i], own_, slack_again), &picks[i * own_], &neighbor::row);
    });
    const auto keep_picks = [&](worker&, std::size_t i) { std::fill_n(std::copy_n(&picks[i * own_], own_, list_of(rows[i])), stride_ - own_, no_row); };
    for_each_row(rows.size(), keep_picks, changes_per_task);
    link_back(rows);
  }

  /// The worker's candidates, nearest first: the row's neighbours, of which the far ones lead elsewhere, and what a walk finds that begins at the row.
  void gather_around(worker& w, std::uint32_t row) const {
    const prepared_query query = query_of(row);
    graph_view from = view_;
    from.entry_point = row;
    from.max_level = 0;
    const auto nearest = walk_graph(from, *fastest_distances(block_, query), 2 * m_, {}, w.scratch).nearest;
    w.near.candidates.assign(nearest.begin(), nearest.end());
    measure_with_links(w, row, query);
  }

  void measure_with_links(worker& w, std::uint32_t row, const prepared_query& query) const {
    auto& near = w.near.candidates;
    for (const auto to : links_of(view_, row))
      if (std::ranges::find(near, to, &neighbor::row) == near.end()) near.push_back({0, to});
    std::erase_if(near, [row](const neighbor& n) { return n.row == row; });
    w.near.measure(query);
  }

  /// Whether a narrow walk ends at the row, at one as near, or at one that `leads_on`; the nearest is asked first.
  template <class LeadsOn>
  bool is_found(worker& w, std::uint32_t row, LeadsOn leads_on) const {
    const prepared_query query = query_of(row);
    const auto distances = fastest_distances(block_, query);
    const until_found watched(*distances, row);
    const auto nearest = walk_graph(view_, watched, narrow_ef, {}, w.scratch).nearest;
    return watched.found() || std::ranges::any_of(nearest, leads_on, &neighbor::row);
  }

  /// Where a narrow walk ends before it is at a row, it gets a way on. Few need one, and an earlier one's may do.
  void make_findable(const std::vector<bool>& except) {
    std::vector<std::uint8_t> lost(block_.count, 0);
    for_each_row(order_.size(), [&](worker& w, std::size_t i) {
      const auto row = all_rows()[i];
      lost[row] = !except[row] && !is_found(w, row, [](std::uint32_t) { return false; });
    });
    for (std::uint32_t row = 0; row < block_.count && !cancelled(); ++row) {
      if (!lost[row]) continue;
      end_slice_if_over();
      is_found(workers_.front(), row, [&](std::uint32_t from) { return link_if_room(from, row, 2 * m_); });
    }
  }

  /// Whether `to` is a neighbour of `row` afterwards. A list has 2 `m` places; those behind them, up to the stride, are for `reach_all`.
  bool link_if_room(std::uint32_t row, std::uint32_t to, std::uint32_t places) {
    std::uint32_t* list = list_of(row);
    if (std::find(list, list + stride_, to) != list + stride_) return true;
    std::uint32_t* free = std::find(list, list + places, no_row);
    if (free == list + places) return false;
    *free = to;
    return true;
  }

  /// Makes `to` a neighbour of `row`; of too many, the best are kept.
  void link(worker& w, std::uint32_t row, std::uint32_t to) {
    if (link_if_room(row, to, 2 * m_)) return;
    std::uint32_t* list = list_of(row);
    std::uint32_t* const end = list + 2 * m_;
    w.near.candidates.assign(1, {0, to});
    for (const std::uint32_t* n = list; n != end; ++n) w.near.candidates.push_back({0, *n});
    w.near.measure(query_of(row));
    for (const neighbor& n : w.near.pick(row, 2 * m_)) *list++ = n.row;
    std::fill(list, list_of(row) + stride_, no_row);
  }

  /// The row's present links are those of `level`; as many as an upper list holds.
  void keep_list(worker& w, std::uint32_t row, std::uint32_t level) {
    w.near.candidates.clear();
    for (const auto to : links_of(view_, row)) w.near.candidates.push_back({0, to});
    if (w.near.candidates.size() > m_) w.near.measure(query_of(row));
    std::uint32_t* list = upper_.data() + (std::size_t{offsets_[row]} + level - 1) * m_;
    for (const neighbor& n : w.near.pick(row, m_)) *list++ = n.row;
  }

  /// Choosing the best links can leave rows that nobody links to. Each gets a link from the nearest that has room. False: cancelled.
  bool reach_all() {
    std::vector<bool> reached(block_.count, false);
    std::vector<std::uint32_t> open;
    const auto spread_from = [&](std::uint32_t first) {
      reached[first] = true;
      for (open.push_back(first); !open.empty();) {
        end_slice_if_over();
        const std::uint32_t* list = list_of(open.back());
        open.pop_back();
        for (std::uint32_t i = 0; i < stride_ && list[i] != no_row; ++i) {
          if (reached[list[i]]) continue;
          reached[list[i]] = true;
          open.push_back(list[i]);
        }
      }
    };
    spread_from(view_.entry_point);
    std::uint32_t last = view_.entry_point;  // that got such a link
    for (const std::uint32_t row : order_) {
      if (reached[row]) continue;
      if (cancelled()) return false;
      const prepared_query query = query_of(row);
      // Of many rows that are alike all but a few come here: each is linked to by the one before it, without a search.
      if (is_as_near(query, last, row) && link_if_room(last, row, stride_)) {
        spread_from(last = row);
        continue;
      }
      const exact_distances distances(block_, query);
      for (std::size_t width = ef_; !reached[row]; width *= 4) {
        for (const neighbor& n : walk_graph(view_, distances, width, {}, workers_.front().scratch, view_.max_level).nearest) {
          if (reached[row]) break;
          if (link_if_room(n.row, row, stride_)) spread_from(last = row);
        }
        if (width >= block_.count) break;
      }
    }
    return true;
  }

  /// Whether `other` is at most as far from `row` as the row's own first neighbour.
  bool is_as_near(const prepared_query& query, std::uint32_t other, std::uint32_t row) {
    const std::uint32_t two[] = {other, *list_of(row)};
    float distances[2];
    distances_to(block_, query, two, 2, distances);
    return distances[0] <= distances[1];
  }

  vector_block block_;
  duplicate_rows duplicates_;
  const std::uint32_t m_;
  const std::size_t own_;  ///< links that a row picks when all rows are there: many pick each other, so lists get as long as by insertion
  const std::size_t ef_;
  const std::atomic<bool>& cancel_;
  const std::uint32_t stride_;
  aligned_array<std::uint32_t> level0_, offsets_, upper_;  ///< level0_: of the level that is being built
  std::vector<std::uint32_t> order_;
  std::vector<std::uint32_t> by_cell_;  ///< the same rows, if they were partitioned; in this order, one finds its neighbours in the cache
  std::vector<double> lengths_;  ///< of the rows; for dot only
  graph_view view_;
  std::optional<vector_codes> codes_;
  std::vector<worker> workers_;  ///< by slot of `parallel_for`
};

}  // namespace

result<graph_data> build_graph(const vector_block& block, const hnsw_params& params, const std::atomic<bool>& cancel, const earlier_graph* earlier,
                               const build_checkpoints& checkpoints) {
  if (params.m < graph_view::m_min || params.m > graph_view::m_max)
    return failure::validation("hnsw.m", "must be between 2 and 512");
  if (params.ef_construction < 1 || params.ef_construction > 1u << 16)
    return failure::validation("hnsw.ef_construction", "must be between 1 and 65536");
  if (block.dimension < 1 || block.dimension > limits::dimension_max || block.count > 0x7fffffff)
    return failure::validation("vectors", "dimension or count out of range");
  if (block.count == 0)
    return graph_data(params.m, no_row, 0, {}, aligned_array<std::uint32_t>(1, 0), {});
  graph_builder builder(block, params, cancel);
  const bool fits = earlier && earlier->graph.stride == graph_view::stride_for(params.m);
  if (!builder.run(fits ? earlier : nullptr, checkpoints)) return failure(ec::shutting_down, "the index build was cancelled");
  return std::move(builder).result();
}

}  // namespace waggle
