#pragma once
// Pages of any size as slices of one ranking. Pure; any thread.
//
// A fusion, a search for groups and MMR choose their candidates by their limit, so the page must not set that limit.
// They run in rounds with fixed, growing limits. The ranking is the first round's result, then what each round adds.
#include <algorithm>
#include <cmath>
#include <span>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "actors/operations/query_result.hpp"

namespace waggle::ops {

/// `Item` is a `scored_point` or a `point_group`.
template <class Item>
class page_rounds {
 public:
  using items = std::vector<Item>;

  /// `fused`: each round has scores of its own scale, none of them negative.
  page_rounds(std::size_t first_limit, bool fused) : first_limit_(first_limit), fused_(fused) {}

  /// find(limit) returns the best `limit` items. It may leave out those after the first `offset + size`.
  template <class Find>
  result<items> page(std::size_t offset, std::size_t size, Find find) const {
    constexpr std::size_t growth = 5;
    const auto end = offset + size;
    items ranking;
    for (auto limit = first_limit_;; limit *= growth) {
      result<items> found = find(limit);
      if (!found) return found;
      const bool is_last = limit >= end || found->size() < limit;
      append_new(ranking, std::move(*found));
      keep_page(ranking, 0, limit);
      if (is_last) break;
    }
    keep_page(ranking, offset, size);
    return ranking;
  }

 private:
  static std::string_view id_of(const scored_point& point) { return point.row.id; }
  static std::string_view id_of(const point_group& group) { return group.id; }
  static std::span<scored_point> hits_of(scored_point& point) { return {&point, 1}; }
  static std::span<scored_point> hits_of(point_group& group) { return group.hits; }

  void append_new(items& ranking, items found) const {
    if (ranking.empty()) return ranking.swap(found);
    std::unordered_set<std::string_view> taken;
    for (const auto& item : ranking) taken.insert(id_of(item));
    std::erase_if(found, [&taken](const Item& item) { return taken.contains(id_of(item)); });
    if (fused_ && !found.empty()) scale_below(found, hits_of(ranking.back()).front().score);
    std::ranges::move(found, std::back_inserter(ranking));
  }

  static void scale_below(items& added, float last_score) {
    const float ceiling = std::nextafter(last_score, 0.0F), best = hits_of(added.front()).front().score;
    if (best <= ceiling) return;
    for (auto& item : added)
      for (auto& point : hits_of(item)) point.score = ceiling * (point.score / best);
  }

  std::size_t first_limit_;
  bool fused_;
};

}  // namespace waggle::ops
