#pragma once
// What a plan finds, for any protocol to encode. Points keep their rows alive. Pure; any thread.
#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "storage/shard/shard_view.hpp"

namespace waggle::ops {

/// The scores that a fusion or a reranker has replaced. A list that has not found the point gives none.
struct stage_scores {
  std::optional<float> vector, text, rerank;

  bool any() const { return vector || text || rerank; }
};

struct scored_point : found_row {
  float score = 0;
  std::optional<std::string> order_value;  ///< JSON, of points in the order of a payload's value
  float distance = 0;                      ///< from a vector search under a metric that `is_distance`
  stage_scores stages = {};
};
using scored_points = std::vector<scored_point>;

struct point_group {
  std::string id;  ///< JSON: a string or an integer
  scored_points hits;
  std::string lookup = {};  ///< encoded: the point of another collection that has this id, if asked for and found
};

struct query_result {
  scored_points points;             ///< best first; none if the plan groups them
  std::vector<point_group> groups;  ///< best first
  search_explain explain;
  std::vector<found_row> neighbours = {};  ///< the chunks in the windows of its points, by document and index

  /// Calls visit(point, its group or null) in the order of the answer.
  template <class Visit>
  void each_point(Visit visit) const {
    for (const auto& point : points) visit(point, static_cast<const point_group*>(nullptr));
    for (const auto& group : groups)
      for (const auto& point : group.hits) visit(point, &group);
  }

  std::size_t size() const {
    auto count = points.size();
    for (const auto& group : groups) count += group.hits.size();
    return count;
  }
};

/// Keeps the `limit` items after the first `offset`.
template <class Item>
void keep_page(std::vector<Item>& items, std::size_t offset, std::size_t limit) {
  items.erase(items.begin(), items.begin() + static_cast<std::ptrdiff_t>(std::min(offset, items.size())));
  items.erase(items.begin() + static_cast<std::ptrdiff_t>(std::min(limit, items.size())), items.end());
}

}  // namespace waggle::ops
