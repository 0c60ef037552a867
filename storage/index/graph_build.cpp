// HNSW by Malkov & Yashunin (arXiv 1603.09320): rows are inserted one by one, each is linked to near rows in different
// directions. Levels are built from the top: the graph of a level is where the next one begins. Two passes over level 0 follow (ADR 0049):
// rows choose their links again, now that all are there, and those that a narrow walk does not find get a link from where it ends.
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
#include "storage/index/duplicate_rows.hpp"
#include "storage/index/graph_search.hpp"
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

class graph_builder {
 public:
  graph_builder(const vector_block& block, const hnsw_params& params, const std::atomic<bool>& cancel)
      : block_(block),
        duplicates_(block),
        m_(params.m),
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
  }

  /// False: cancelled.
  bool run(const earlier_graph* earlier) {
    std::size_t done = 1;  // the entry point
    for (std::uint32_t level = view_.max_level; level > 0; --level) {
      for (; done < order_.size() && level_of(order_[done]) == level; ++done) {
        if (cancelled()) return false;
        insert(order_[done], level);
      }
      for (std::size_t i = 0; i < done; ++i) keep_list(order_[i], level);
    }
    choose_codes();
    std::vector<bool> linked(block_.count, false);
    if (earlier) take_over(without_duplicates(*earlier), linked);
    // Rows of upper levels know one another; but not those of an earlier graph, which won't look for them.
    for (std::size_t i = earlier ? 0 : done; i < order_.size() && !cancelled(); ++i)
      if (!linked[order_[i]]) insert(order_[i], 0);
    if (new_one_of * (order_.size() - static_cast<std::size_t>(std::ranges::count(linked, true))) >= order_.size()) {
      link_again();
      linked.assign(block_.count, false);
    }
    for (std::uint32_t row = 0; row < block_.count && !cancelled(); ++row)
      if (!linked[row] && !duplicates_.contains(row)) make_findable(row);
    if (cancelled() || !reach_all()) return false;
    for (const auto& group : duplicates_.groups()) attach(group);
    return true;
  }

  graph_data result() && {
    return {m_, view_.entry_point, view_.max_level, std::move(level0_), std::move(offsets_), std::move(upper_)};
  }

 private:
  bool cancelled() const { return cancel_.load(std::memory_order_relaxed); }
  static std::span<const std::uint32_t> links_of(const graph_view& graph, std::uint32_t row) {
    const std::uint32_t* list = graph.level0_list(row);
    return {list, std::find(list, list + graph.stride, no_row)};
  }
  std::uint32_t level_of(std::uint32_t row) const { return offsets_[row + 1] - offsets_[row]; }
  std::uint32_t* list_of(std::uint32_t row) { return level0_.data() + std::size_t{row} * stride_; }
  prepared_query query_of(std::uint32_t row) const { return {block_.measure, {block_.row(row), block_.dimension}}; }

  void measure_lengths() {
    for (std::size_t r = 0; r < block_.count; ++r) {
      end_slice_if_over();
      const double inverse = inverse_norm({block_.row(r), block_.dimension});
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

  /// Walks by codes are cheaper, where codes keep the order: the rows of upper levels show it.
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
    const auto nearest = walk_graph(view_, exact_distances(block_, query), ef_, {}, scratch_).nearest;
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
        near_.clear();
        for (const auto behind : links_of(earlier.graph, gone))
          if (const auto other = earlier.rows[behind]; other != no_row && other != row && std::find(list, end, other) == end) near_.push_back({0, other});
        if (near_.empty()) continue;
        measure(query_of(row));
        *end++ = near_.front().row;
      }
      std::fill(end, list + stride_, no_row);
    }
  }

  void insert(std::uint32_t row, std::uint32_t level) {
    end_slice_if_over();
    const prepared_query query = query_of(row);
    const auto nearest = walk_graph(view_, *fastest_distances(block_, query), ef_, {}, scratch_, level).nearest;
    near_.assign(nearest.begin(), nearest.end());
    std::erase_if(near_, [row](const neighbor& n) { return n.row == row; });
    if (block_.codes) measure(query);
    pick(row, m_, slack);
    const auto links = picked_;
    for (const neighbor& n : links) __builtin_prefetch(list_of(n.row));
    for (const neighbor& n : links) {
      link(row, n.row);
      link(n.row, row);
    }
  }

  /// Each row keeps what it picks now. The room that is left goes to links back, first to the rows that picked it first.
  void link_again() {
    const std::size_t own = m_ + m_ / 8;  // more rows pick each other than when they were inserted: lists get as long as they were
    std::vector<std::uint32_t> picks(block_.count * own, no_row);
    for (std::uint32_t row = 0; row < block_.count; ++row) {
      if (cancelled()) return;
      end_slice_if_over();
      if (duplicates_.contains(row)) continue;
      gather_around(row);
      pick(row, own, slack_again);
      std::ranges::transform(picked_, &picks[row * own], &neighbor::row);
    }
    for (std::uint32_t row = 0; row < block_.count; ++row) {
      end_slice_if_over();
      std::fill(std::copy_n(&picks[row * own], own, list_of(row)), list_of(row) + stride_, no_row);
    }
    for (std::size_t rank = 0; rank < own && !cancelled(); ++rank)
      for (std::uint32_t row = 0; row < block_.count; ++row) {
        if (row % 64 == 0) end_slice_if_over();
        if (const auto to = picks[row * own + rank]; to != no_row) link_if_room(to, row, 2 * m_);
      }
  }

  /// Into `near_`, nearest first: the row's neighbours, of which the far ones lead elsewhere, and what a walk finds that begins at the row.
  void gather_around(std::uint32_t row) {
    const prepared_query query = query_of(row);
    graph_view from = view_;
    from.entry_point = row;
    from.max_level = 0;
    const auto nearest = walk_graph(from, *fastest_distances(block_, query), 2 * m_, {}, scratch_).nearest;
    near_.assign(nearest.begin(), nearest.end());
    for (const auto to : links_of(view_, row))
      if (std::ranges::find(nearest, to, &neighbor::row) == nearest.end()) near_.push_back({0, to});
    std::erase_if(near_, [row](const neighbor& n) { return n.row == row; });
    measure(query);
  }

  /// Where a narrow walk ends before it is at the row, or at one as near, it gets a way on.
  void make_findable(std::uint32_t row) {
    end_slice_if_over();
    const prepared_query query = query_of(row);
    const auto distances = fastest_distances(block_, query);
    float own = 0;
    distances->distances_to(&row, 1, &own);
    for (const neighbor& n : walk_graph(view_, *distances, narrow_ef, {}, scratch_).nearest)
      if (n.distance <= own || link_if_room(n.row, row, 2 * m_)) return;
  }

  /// Exact distances of `near_` from `query`, nearest first.
  void measure(const prepared_query& query) {
    rows_.clear();
    for (const neighbor& n : near_) rows_.push_back(n.row);
    distances_.resize(rows_.size());
    const exact_distances exact(block_, query);
    exact.prefetch(rows_.data(), rows_.size());
    exact.distances_to(rows_.data(), rows_.size(), distances_.data());
    for (std::size_t i = 0; i < near_.size(); ++i) near_[i].distance = distances_[i];
    std::sort(near_.begin(), near_.end());
  }

  /// Algorithm 4 of the paper: of `near_`, nearest first, those that are nearer to the row than to any that was picked before;
  /// `limit` at most, into `picked_`. If that leaves room, those that are so within `leeway`.
  void pick(std::uint32_t row, std::size_t limit, float leeway = 1) {
    picked_.clear();
    if (near_.size() <= limit) {
      picked_.swap(near_);
      return;
    }
    candidates_.assign(near_.size(), {});
    pick_within(row, 1, limit);
    if (leeway > 1) pick_within(row, leeway, limit);
  }

  void pick_within(std::uint32_t row, float leeway, std::size_t limit) {
    for (std::size_t i = 0; i < near_.size() && picked_.size() < limit; ++i) {
      auto& [least, compared, taken] = candidates_[i];
      const double origin = least_possible(row, near_[i].row), rounding = -1e-6 * origin;
      // Rows in the row's own place hide nobody, so they would fill one another's lists, and a walk would not get out of them.
      const bool twin = near_[i].distance <= origin + rounding;
      if (taken || (twin && picked_.size() > limit / 4)) continue;
      const double needs = origin + (near_[i].distance - origin) / leeway - rounding;
      while (least >= needs && compared < picked_.size()) {
        const std::uint32_t other = picked_[compared++].row;
        least = std::min(least, between(near_[i].row, other) * shortening(other, row));
      }
      taken = least >= needs;
      if (taken) picked_.push_back(near_[i]);
    }
  }

  /// The distance of the two if they were in one place, or pointed the same way.
  double least_possible(std::uint32_t a, std::uint32_t b) const {
    if (block_.measure == metric::dot) return -lengths_[a] * lengths_[b];
    return block_.measure == metric::cosine ? -1 : 0;
  }

  /// By dot product a long row is the nearest of half of all rows, and would hide them. In the lists of a shorter one it counts with that one's length.
  float shortening(std::uint32_t other, std::uint32_t row) const {
    return block_.measure == metric::dot && lengths_[other] > lengths_[row] ? static_cast<float>(lengths_[row] / lengths_[other]) : 1;
  }

  float between(std::uint32_t a, std::uint32_t b) const {
    static const kernels& k = best_kernels();
    if (block_.measure == metric::euclidean) return k.l2_squared(block_.row(a), block_.row(b), block_.dimension);
    if (block_.measure == metric::manhattan) {
      float sum = 0;
      k.l1_many(block_.row(a), block_.dimension, block_.data, block_.dimension, &b, 1, &sum);
      return sum;
    }
    const float product = k.dot(block_.row(a), block_.row(b), block_.dimension);
    if (block_.measure == metric::dot) return -product;
    if (std::isnormal(product)) return -product * block_.inverse_norms[a] * block_.inverse_norms[b];
    float distance = 0;  // rows too long or too short for that
    distances_to(block_, query_of(a), &b, 1, &distance);
    return distance;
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
  void link(std::uint32_t row, std::uint32_t to) {
    if (link_if_room(row, to, 2 * m_)) return;
    std::uint32_t* list = list_of(row);
    std::uint32_t* const end = list + 2 * m_;
    near_.assign(1, {0, to});
    for (const std::uint32_t* n = list; n != end; ++n) near_.push_back({0, *n});
    measure(query_of(row));
    pick(row, 2 * m_);
    for (const neighbor& n : picked_) *list++ = n.row;
    std::fill(list, list_of(row) + stride_, no_row);
  }

  /// The row's present links are those of `level`; as many as an upper list holds.
  void keep_list(std::uint32_t row, std::uint32_t level) {
    end_slice_if_over();
    near_.clear();
    for (const auto to : links_of(view_, row)) near_.push_back({0, to});
    if (near_.size() > m_) measure(query_of(row));
    pick(row, m_);
    std::uint32_t* list = upper_.data() + (std::size_t{offsets_[row]} + level - 1) * m_;
    for (const neighbor& n : picked_) *list++ = n.row;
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
        for (const neighbor& n : walk_graph(view_, distances, width, {}, scratch_, view_.max_level).nearest) {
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
  const std::size_t ef_;
  const std::atomic<bool>& cancel_;
  const std::uint32_t stride_;
  aligned_array<std::uint32_t> level0_, offsets_, upper_;  ///< level0_: of the level that is being built
  std::vector<std::uint32_t> order_;
  std::vector<double> lengths_;  ///< of the rows; for dot only
  graph_view view_;
  std::optional<vector_codes> codes_;
  search_scratch scratch_;
  std::vector<neighbor> near_, picked_;
  struct candidate {
    float least = std::numeric_limits<float>::infinity();  ///< distance to the first `compared` that were picked
    std::uint32_t compared = 0;
    bool taken = false;
  };
  std::vector<candidate> candidates_;  ///< beside `near_`
  std::vector<std::uint32_t> rows_;
  std::vector<float> distances_;
};

}  // namespace

result<graph_data> build_graph(const vector_block& block, const hnsw_params& params, const std::atomic<bool>& cancel, const earlier_graph* earlier) {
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
  if (!builder.run(fits ? earlier : nullptr)) return failure(ec::shutting_down, "the index build was cancelled");
  return std::move(builder).result();
}

}  // namespace waggle
