#include "storage/index/graph_walk.hpp"

#include <algorithm>
#include <cmath>

#include "storage/index/adaptive_width.hpp"
#include "storage/index/packed_links.hpp"

namespace waggle {
namespace {

constexpr float infinity = std::numeric_limits<float>::infinity();
// Expanded together; lists above level 0 are half as long.
constexpr std::size_t rows_at_once = 2, upper_rows_at_once = 2 * rows_at_once;
constexpr std::size_t slots_per_line = 64 / sizeof(std::uint32_t);
// Over all rows, this many times the accepted rows that are looked for are kept in sight.
constexpr std::size_t sight = 16;
// The first rows measured on level 0 say what is around the query.
constexpr std::size_t surrounding_rows = 512;
// So do, more roughly and sooner, the nearest ones of the levels above.
constexpr std::size_t landmarks = 48;

/// Rows that are expanded on a level above 0. Where more are, a wider beam on level 0 would find as much for less.
std::size_t entries_for(std::size_t ef) { return std::clamp<std::size_t>(ef / 24, 1, 8); }

/// A row is far behind another at this many times its squared distance (Al-Jazzazi et al., arXiv 2505.15636). It grows with ef, so a wider walk
/// makes up for what this loses, too.
float far_behind(std::size_t ef) { return 1.27f + static_cast<float>(ef) / 4000; }

class graph_walk {
 public:
  graph_walk(const graph_view& graph, const row_distances& distances, const walk_bounds& bounds, const row_filter& accept, search_scratch& scratch)
      : graph_(graph),
        distances_(distances),
        bounds_(bounds),
        accept_(accept),
        s_(scratch),
        found_(accept.accepts_all() ? scratch.in_sight : scratch.accepted),
        origin_(bounds.wanted != 0 && bounds.ef < graph.count ? distances.origin() : std::nullopt),
        always_(std::max(bounds.ef / 4, 2 * bounds.wanted)) {
    if (const std::size_t most = rows_at_once * graph.stride + key_margin; s_.distances.size() < most) {
      s_.distances.resize(most);
      s_.keys.resize(most);
      s_.unpacked.resize(most);
      for (auto& rows : s_.fresh) rows.resize(most);
    }
    const bool over_all = filters() && !bounds.through_refused;
    if (origin_ && bounds.margin > 0) adaptive_.emplace(bounds.margin, std::clamp(4 * bounds.wanted, bounds.ef * 2 / 5, bounds.ef), *origin_, bounds.cutoff);
    const std::size_t width = adaptive_ ? std::max(bounds.ef, bounds.width_max) : bounds.ef;
    found_.reset(std::min<std::size_t>(width, graph.count));
    if (filters()) s_.in_sight.reset(std::min<std::size_t>(over_all ? sight * width : bounds.ef, graph.count));
    s_.visited.begin(graph.count);
  }

  walk_result run(std::uint32_t lowest) {
    s_.visited.insert(s_.fresh[0][0] = graph_.entry_point);
    measure(s_.fresh[0].data(), 1);
    for (level_ = graph_.max_level; level_ > lowest; --level_) {
      expand_nearest(entries_for(bounds_.ef));
      s_.in_sight.reopen();
    }
    level_ = 0;
    narrow();
    if (filters() && bounds_.least_share > 0) around_left_ = surrounding_rows;
    if (around_left_ != 0 && !bounds_.through_refused) look_at_landmarks();
    expand_nearest(graph_.count);
    if (filters() && bounds_.through_refused) pass_through_refused();
    // There are more accepted rows than it looks for: it has not reached them.
    stats_.gave_up |= bounds_.least_share > 0 && bound_ == infinity;
    s_.nearest.resize(candidate_count());
    for (std::size_t i = 0; i < s_.nearest.size(); ++i) s_.nearest[i] = found_[i];
    return {s_.nearest, stats_};
  }

 private:
  bool filters() const { return &found_ != &s_.in_sight; }

  /// A wide beam of accepted rows still has those from the way there. Callers judge the codes by the last candidate, so these must go.
  std::size_t candidate_count() const {
    std::size_t count = found_.size();
    while (filters() && count > bounds_.ef && found_[count - 1].distance > bound_) --count;
    return count;
  }

  bool unpacks() const { return level_ == 0 && (graph_.packed || graph_.reader); }
  std::size_t slots() const { return level_ == 0 ? graph_.stride : graph_.m; }

  /// Stays inside the section, even if a mapped offset or link has been damaged.
  const std::uint32_t* upper_list(std::uint32_t row) const {
    const std::size_t at = (std::size_t{graph_.upper_offsets[row]} + level_ - 1) * graph_.m;
    return graph_.upper.data() + std::min(at, graph_.upper.size() - graph_.m);
  }

  /// The row's list on this level. Valid until the next call.
  const std::uint32_t* links_of(std::uint32_t row) {
    if (!unpacks()) return level_ == 0 ? graph_.level0_list(row) : upper_list(row);
    if (graph_.packed)
      graph_.packed->unpack(row, s_.unpacked.data());
    else
      graph_.reader->read_links({graph_.level0_list(row), graph_.stride}, s_.unpacked.data());
    return s_.unpacked.data();
  }

  void prefetch_links(std::uint32_t row) {
    if (unpacks()) return graph_.packed ? graph_.packed->prefetch(row) : void();
    const std::uint32_t* list = links_of(row);
    for (std::size_t slot = 0; slot < slots(); slot += slots_per_line) __builtin_prefetch(list + slot);
  }

  /// Until the nearest `count` rows in sight are expanded, or of no use.
  void expand_nearest(std::size_t count) {
    std::size_t ready = 0;  // neighbours in fresh[turn], whose vectors are on the way
    std::size_t chosen = choose(count);
    for (int turn = 0; chosen > 0 || ready > 0; turn = 1 - turn) {
      std::uint32_t* unseen = s_.fresh[1 - turn].data();
      std::size_t next = 0;
      for (std::size_t c = 0; c < chosen; ++c) next += s_.visited.insert_all(links_of(chosen_[c]), slots(), unseen + next);
      chosen = choose(count);
      measure(s_.fresh[turn].data(), ready, {unseen, next});
      ready = next;
      if (chosen == 0) chosen = choose(count);
    }
  }

  /// The nearest rows that were not expanded yet go into `chosen_`; returns how many.
  std::size_t choose(std::size_t among) {
    beam& rows = s_.in_sight;
    among = stats_.gave_up ? 0 : std::min(among, rows.size());
    std::size_t n = 0;
    for (const std::size_t most = level_ == 0 ? rows_at_once : upper_rows_at_once; n < most; ++n) {
      const std::size_t at = rows.first_open();
      if (at >= among || rows[at].distance > bound_) break;
      prefetch_links(chosen_[n] = rows[at].row);
      rows.mark_expanded(at);
    }
    stats_.visited_nodes += n;
    return n;
  }

  /// `rows` are of `fresh`. `next`: the rows that will be measured after these.
  void measure(const std::uint32_t* rows, std::size_t count, std::span<const std::uint32_t> next = {}) {
    distances_.distances_before(rows, count, next, s_.distances.data());
    stats_.distances += count;
    stats_.gave_up |= stats_.distances > bounds_.distances_max;
    if (around_left_ != 0) look_around(rows, count);
    double* keys = s_.keys.data();
    const std::size_t near = s_.in_sight.keys_within(bound_, s_.distances.data(), rows, count, keys);
    if (near == 0) return;
    s_.in_sight.insert(keys, near);
    if (filters()) {
      // Whether a row is accepted no processor can guess: decided without a branch.
      std::size_t accepted = 0;
      for (std::size_t i = 0; i < near; ++i) {
        keys[accepted] = keys[i];
        accepted += accept_(beam::row_of(keys[i]));
      }
      found_.insert(keys, accepted);
    }
    narrow();
  }

  void narrow() {
    bound_ = found_.bound();
    if (adaptive_) bound_ = std::min(bound_, adaptive_->bound(found_));
    if (origin_ && found_.size() >= always_) {
      // Above level 0 each row stands for m: what is behind those is out of the final beam.
      const float far = level_ > 0 ? -infinity : *origin_ + far_behind(bounds_.ef) * (found_[bounds_.wanted - 1].distance - *origin_);
      bound_ = std::min(bound_, std::max(found_[always_ - 1].distance, far));
    }
    s_.in_sight.drop_behind(bound_);
  }

  void look_around(const std::uint32_t* rows, std::size_t count) {
    count = std::min(count, around_left_);
    for (std::size_t i = 0; i < count; ++i) accepted_around_ += accept_(rows[i]);
    around_left_ -= count;
    if (around_left_ == 0) stats_.gave_up |= static_cast<double>(accepted_around_) < bounds_.least_share * surrounding_rows;
  }

  void look_at_landmarks() {
    const std::size_t count = std::min(landmarks, s_.in_sight.size());
    std::size_t accepted = 0;
    for (std::size_t i = 0; i < count; ++i) accepted += accept_(s_.in_sight[i].row);
    stats_.gave_up |= are_too_few(accepted, count);
  }

  /// Beyond what chance does to a small sample.
  bool are_too_few(std::size_t accepted, std::size_t seen) const {
    const double least = bounds_.least_share * static_cast<double>(seen);
    return static_cast<double>(accepted) < least - std::sqrt(least);
  }

  /// From the accepted rows seen so far. Reading a row's links counts as much as a distance.
  void pass_through_refused() {
    stats_.gave_up |= are_too_few(accepted_around_, surrounding_rows - around_left_);  // the first walk may have seen fewer rows
    around_left_ = 0;
    for (std::size_t at = 0; !stats_.gave_up && (at = found_.first_open()) < found_.size() && found_[at].distance <= bound_;) {
      found_.mark_expanded(at);
      const std::size_t count = accepted_around(found_[at].row, s_.fresh[0].data());
      distances_.prefetch(s_.fresh[0].data(), count);
      measure(s_.fresh[0].data(), count);
      stats_.gave_up |= stats_.distances + stats_.visited_nodes > bounds_.distances_max;
    }
  }

  /// The unseen accepted rows next to `row`, and behind refused ones about as many as a row may have links: fewer than twice that.
  std::size_t accepted_around(std::uint32_t row, std::uint32_t* out) {
    std::uint32_t* next = s_.fresh[1].data();
    const std::size_t unseen = s_.visited.insert_all(links_of(row), graph_.stride, next);
    std::size_t count = 0, refused = 0;
    for (std::size_t i = 0; i < unseen; ++i) (accept_(next[i]) ? out[count++] : next[refused++]) = next[i];
    for (std::size_t i = 0; i < refused; ++i) prefetch_links(next[i]);
    ++stats_.visited_nodes;
    for (std::size_t i = 0; i < refused && count < graph_.stride; ++i, ++stats_.visited_nodes) {
      const std::uint32_t* list = links_of(next[i]);
      for (std::size_t slot = 0; slot < graph_.stride && list[slot] < graph_.count; ++slot)
        if (accept_(list[slot]) && s_.visited.insert(list[slot])) out[count++] = list[slot];
    }
    return count;
  }

  const graph_view& graph_;
  const row_distances& distances_;
  const walk_bounds& bounds_;
  const row_filter& accept_;
  search_scratch& s_;
  beam& found_;                        ///< the accepted rows
  const std::optional<float> origin_;  ///< none: the walk does not end early
  const std::size_t always_;           ///< of the nearest rows are expanded, however far behind
  float bound_ = infinity;             ///< farther rows are of no use
  std::optional<adaptive_width> adaptive_;
  std::uint32_t level_ = 0;
  std::uint32_t chosen_[upper_rows_at_once] = {};
  std::size_t around_left_ = 0, accepted_around_ = 0;
  search_stats stats_;
};

}  // namespace

walk_result walk_graph(const graph_view& graph, const row_distances& distances, const walk_bounds& bounds, const row_filter& accept,
                       search_scratch& scratch, std::uint32_t lowest) {
  return graph_walk(graph, distances, bounds, accept, scratch).run(lowest);
}

}  // namespace waggle
