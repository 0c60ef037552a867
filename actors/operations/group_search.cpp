// Grouped queries (ADR 0100): find the best groups, then fill them by queries that are filtered to their values.
#include <algorithm>
#include <deque>
#include <numeric>
#include <unordered_map>
#include <unordered_set>

#include "actors/operations/groups.hpp"
#include "base/text_out.hpp"
#include "base/work_limit.hpp"
#include "storage/payload/filter_builder.hpp"
#include "storage/payload/read_counters.hpp"

namespace waggle::ops {
namespace {

// No query asks for more points, and groups are not filled beyond so many hits in all.
constexpr std::size_t grouped_points_max = 100'000;
constexpr std::size_t first_depth_min = 32, first_mmr_depth_min = 64, first_fusion_depth_min = 100,
                      group_depth_growth = 4;
// Up to here a deeper graph search costs less than one whose filter rejects the nearest points.
constexpr std::size_t unfiltered_depth_max = 512;
constexpr std::size_t hits_per_fill_max = 8192;
constexpr std::size_t group_condition_bytes_max = 1U << 20;

failure too_many_groups() {
  return failure::validation("limit", "selects groups with more than 100000 points in all; lower it");
}

std::size_t deeper(std::size_t depth) { return std::min(group_depth_growth * depth, grouped_points_max); }

/// How many candidates the query ranks, if the request fixes them.
std::optional<std::size_t> fixed_candidates(const query_step& query) {
  if (query.mmr && query.mmr->candidates) return query.mmr->candidates;
  if (query.prefetch.empty()) return std::nullopt;
  std::size_t sum = 0;
  for (const auto& source : query.prefetch) sum += source.limit;
  return limit_to_run(sum);
}

/// As in Qdrant, a prefetch's limit counts groups too.
void widen_prefetches(query_step& step, std::size_t group_size) {
  for (auto& source : step.prefetch) {
    source.limit = limit_to_run(source.limit * group_size);
    widen_prefetches(source, group_size);
  }
}

class group_search {
 public:
  group_search(shard_view::views shards, query_step query, const grouping& wanted, std::size_t offset,
               const run_options& options)
      : shards_(shards),
        query_(std::move(query)),
        user_filter_(query_.accept),
        wanted_(wanted),
        offset_(offset),
        page_size_(query_.limit),
        groups_max_(offset + query_.limit),
        by_score_(query_.needs_vectors() && !query_.mmr),
        options_(options) {}

  result<std::vector<point_group>> run() {
    if (const auto found = find(); !found) return found.error();
    keep_page(groups_, offset_, page_size_);
    // A later search may have found a point that an earlier, approximate one missed.
    if (by_score_)
      std::ranges::stable_sort(groups_, [this](const auto& a, const auto& b) { return better(a.hits[0], b.hits[0]); });
    return std::move(groups_);
  }

  std::vector<point_group> group(const scored_points& found) {
    open_groups(found);
    return std::move(groups_);
  }

 private:
  using points = std::vector<scored_point>;

  result<void> find() {
    if (query_.deepens_prefetches()) return deepen_fusion();
    if (const auto candidates = fixed_candidates(query_)) return group_candidates(*candidates);
    const auto found = discover();
    return found ? fill() : found;
  }

  std::size_t first_depth() const {
    const auto depth = std::min(2 * page_size_ * wanted_.size, grouped_points_max);
    if (!query_.mmr) return std::max(depth, first_depth_min);
    // MMR is refused if the vectors of its limit would not fit in memory.
    return std::max(std::min(depth, shard_view::count(shards_, nullptr)), first_mmr_depth_min);
  }

  /// A filter would change the candidates, and with them the scores of a fusion. Only MMR costs more with its limit.
  result<void> group_candidates(std::size_t count) {
    for (auto depth = query_.mmr ? first_depth() : count;; depth = deeper(depth)) {
      const auto found = best(std::min(depth, count));
      if (!found) return found.error();
      forget_groups();
      if (open_groups(*found) || found->size() < depth || depth >= std::min(count, grouped_points_max)) return {};
    }
  }

  /// A filter changes the ranks of a fusion, so it first goes deeper. The first page comes from one depth, where scores
  /// can be compared. Later pages take what greater depths add, so that pages do not overlap.
  result<void> deepen_fusion() {
    std::optional<float> ceiling;  // of the scores, once the known groups are excluded
    for (auto depth = std::max(first_depth(), first_fusion_depth_min);;) {
      auto found = best(depth);
      if (!found) return found.error();
      for (auto& point : *found) point.score = std::min(point.score, ceiling.value_or(point.score));
      if (!ceiling && groups_.size() < page_size_) forget_groups();
      const auto known = groups_.size();
      open_groups(*found);
      if (groups_.size() == groups_max_ || found->size() < depth || depth == grouped_points_max) return {};
      if (depth <= unfiltered_depth_max) {
        depth = deeper(depth);
        continue;
      }
      if (ceiling && groups_.size() == known) depth = deeper(depth);
      ceiling = found->back().score;
      exclude_known_groups();
      for (auto& source : query_.prefetch) source.accept = query_.accept;
    }
  }

  result<void> discover() {
    bool excluding = false;
    for (auto depth = first_depth();;) {
      const auto known = groups_.size();
      const auto found = best(depth);
      if (!found) return found.error();
      query_.mmr.reset();
      open_groups(*found);
      if (found->size() < depth) return {};
      for (auto place = std::max(known, offset_); place < groups_.size(); ++place)
        if (groups_[place].hits.size() < wanted_.size) unfilled_.push_back(place);
      const bool stalled = groups_.size() == known;
      if (groups_.size() == groups_max_) return {};
      if (hits_ >= grouped_points_max)
        return groups_.size() < point_budget::free_points ? result<void>() : too_many_groups();
      if (stalled && depth == grouped_points_max) return {};
      if (stalled || depth <= unfiltered_depth_max) depth = deeper(depth);
      excluding = excluding || stalled || depth > unfiltered_depth_max;
      if (excluding) exclude_known_groups();
    }
  }

  /// Each query returns more points than its groups hold, so it fills one of them at least, or exhausts them all.
  result<void> fill() {
    for (auto surplus = group_depth_growth; !unfilled_.empty() && hits_ < grouped_points_max;) {
      const auto batch = std::span(unfilled_).first(std::min(unfilled_.size(), hits_per_fill_max / wanted_.size));
      const auto depth = std::min(surplus * batch.size() * wanted_.size, grouped_points_max);
      narrow("any", batch);
      const auto found = best(depth);
      if (!found) return found.error();
      auto rest = fill_batch(batch, *found);
      if (found->size() < depth || (rest.size() == batch.size() && depth == grouped_points_max)) rest.clear();
      if (2 * rest.size() > batch.size()) surplus = deeper(surplus);
      rest.insert(rest.end(), unfilled_.begin() + std::ssize(batch), unfilled_.end());
      unfilled_ = std::move(rest);
    }
    return {};
  }

  /// Adds the groups that are new in `found`, with their points. True: there are enough groups, and these are full.
  bool open_groups(const points& found) {
    const auto known = groups_.size();
    auto missing = (groups_max_ - known) * wanted_.size;
    for (auto point = found.begin(); point != found.end() && missing != 0; ++point)
      for (const auto& id : values_of(*point)) {
        if (groups_.size() < groups_max_ && places_.try_emplace(id, groups_.size()).second) groups_.push_back({id, {}});
        const auto place = places_.find(id);
        if (place == places_.end() || place->second < known || !append(groups_[place->second].hits, *point)) continue;
        --missing;
        ++hits_;
      }
    return missing == 0;
  }

  /// Returns the groups of which `found` has too few points.
  std::vector<std::size_t> fill_batch(std::span<const std::size_t> batch, const points& found) {
    std::unordered_map<std::string_view, points> by_group;
    for (const auto place : batch) by_group.try_emplace(groups_[place].id);
    auto missing = batch.size() * wanted_.size;
    for (auto point = found.begin(); point != found.end() && missing != 0; ++point)
      for (const auto& id : values_of(*point))
        if (const auto group = by_group.find(id); group != by_group.end() && append(group->second, *point)) --missing;
    std::vector<std::size_t> rest;
    for (const auto place : batch) {
      auto& group = groups_[place];
      merge_hits(group.hits, std::move(by_group[group.id]));
      if (group.hits.size() < wanted_.size) rest.push_back(place);
    }
    return rest;
  }

  void merge_hits(points& hits, points more) {
    std::unordered_set<std::string_view> known;
    for (const auto& hit : hits) known.insert(hit.row.id);
    for (auto& hit : more)
      if (!known.contains(hit.row.id)) hits.push_back(std::move(hit));
    if (by_score_) std::ranges::stable_sort(hits, [this](const auto& a, const auto& b) { return better(a, b); });
    hits.resize(std::min(hits.size(), wanted_.size));
    hits_ += hits.size() - known.size();
  }

  /// A payload may repeat a value.
  bool append(points& hits, const scored_point& point) const {
    if (hits.size() == wanted_.size || (!hits.empty() && hits.back().row.id == point.row.id)) return false;
    hits.push_back(point);
    return true;
  }

  bool better(const scored_point& a, const scored_point& b) const {
    return query_.shows_distances(options_.dialect) ? a.score < b.score : a.score > b.score;
  }

  /// Qdrant groups only by strings and integers.
  bool groups_any_scalar() const { return options_.dialect == query_dialect::native; }

  void forget_groups() {
    groups_.clear();
    places_.clear();
    hits_ = 0;
  }

  /// Unlike `must_not`, `except` keeps a point that also has a new value, and rejects one without any.
  void exclude_known_groups() {
    std::vector<std::size_t> all(groups_.size());
    std::iota(all.begin(), all.end(), 0);
    narrow("except", all);
  }

  /// The condition only saves work. If it is too large for a filter, the queries go deeper instead.
  void narrow(std::string_view match, std::span<const std::size_t> places) {
    query_.accept = user_filter_;
    std::vector<match_value> values;
    std::deque<std::string> texts;
    std::size_t bytes = 0;
    for (const auto place : places) {
      bytes += groups_[place].id.size() + 1;
      const auto id = parser_.parse(groups_[place].id);
      if (!id || bytes > group_condition_bytes_max) return;
      if (std::int64_t small = 0; id->get_int64(small))
        values.emplace_back(small);
      else if (std::uint64_t large = 0; id->get_uint64(large))
        values.emplace_back(large);
      else if (id->is_bool())
        values.emplace_back(id->as_bool());
      else if (id->is_string())
        values.emplace_back(std::string_view(texts.emplace_back(id->as_string())));
      else if (match == "any")
        return;  // a list of values cannot hold a float
    }
    filter_builder both(user_filter_.context());
    if (match == "except" && wanted_.or_own_id) {
      both.must_not().match_any(wanted_.key_text, values).must();
    } else if (match == "except") {
      // A list of one type would be read through an index of that type, which hides others.
      values.emplace_back(true);
      if (groups_any_scalar() && !places_.contains("true")) both.should().match(wanted_.key_text, match_value(true));
      both.match_except(wanted_.key_text, values).must();
    } else {
      both.match_any(wanted_.key_text, values);
    }
    if (auto built = both.add(user_filter_).build()) query_.accept = std::move(*built);
  }

  result<points> best(std::size_t depth) {
    query_.limit = depth;
    return query_run(shards_, options_).unpaged(query_);
  }

  /// As JSON; valid until the next call.
  const std::vector<std::string>& values_of(const scored_point& point) {
    work_limit::check();
    values_.clear();
    read_values(point);
    if (values_.empty() && wanted_.or_own_id) json_writer(values_.emplace_back()).value(point.row.id);
    return values_;
  }

  void read_values(const scored_point& point) {
    if (point.row.payload.empty()) return;
    count_payloads_parsed(1);
    const auto root = parser_.parse(point.row.payload);
    if (!root) return;
    const auto add = [this](const json_value& value) {
      const bool is_other_scalar =
          (value.is_bool() || (value.is_number() && !value.is_integer())) && groups_any_scalar();
      if (is_other_scalar && value.is_number() && is_whole_number(value.as_double()))
        values_.push_back(std::to_string(static_cast<std::int64_t>(value.as_double())));
      else if (value.is_string() || value.is_integer() || is_other_scalar)
        values_.push_back(value.to_text());
    };
    wanted_.key.any(*root, [&](const json_value& value) {
      add(value);
      if (value.is_array())
        for (const auto element : value.as_array()) add(json_value(element));
      return false;
    });
  }

  shard_view::views shards_;
  query_step query_;
  filter user_filter_;
  const grouping& wanted_;
  std::size_t offset_, page_size_, groups_max_;
  bool by_score_;
  run_options options_;
  std::vector<point_group> groups_;
  std::unordered_map<std::string, std::size_t> places_;  ///< in `groups_`, by id
  std::vector<std::size_t> unfilled_;                    ///< places of groups that may have more points
  std::size_t hits_ = 0;
  json_parser parser_;
  std::vector<std::string> values_;
};

}  // namespace

result<std::vector<point_group>> find_groups(shard_view::views shards, query_step query, const grouping& wanted,
                                             std::size_t offset, const run_options& options) {
  widen_prefetches(query, wanted.size);
  return group_search(shards, std::move(query), wanted, offset, options).run();
}

std::vector<point_group> group_points(const scored_points& points, const grouping& wanted, std::size_t limit) {
  query_step page;
  page.limit = limit;
  return group_search({}, std::move(page), wanted, 0, {.dialect = query_dialect::native}).group(points);
}

}  // namespace waggle::ops
