#pragma once
// The relationships of the trail that a search is on. Searching the first few is cheaper than hashing them. One thread.
#include <algorithm>
#include <span>
#include <unordered_set>
#include <vector>

#include "graph_query/store/graph.hpp"

namespace waggle::graph_query {

class trail_stack {
 public:
  std::span<const edge> edges() const { return edges_; }
  bool contains(entity_id relationship) const {
    const auto head = edges().first(std::min(edges_.size(), searched));
    return std::ranges::find(head, relationship, &edge::relationship) != head.end() || tail_.contains(relationship);
  }
  void push(const edge& e) {
    if (edges_.size() >= searched) tail_.insert(e.relationship);
    edges_.push_back(e);
  }
  void cut_to(std::size_t length) {
    for (; edges_.size() > length; edges_.pop_back())
      if (edges_.size() > searched) tail_.erase(edges_.back().relationship);
  }

 private:
  static constexpr std::size_t searched = 16;
  std::vector<edge> edges_;
  std::unordered_set<entity_id> tail_;
};

}  // namespace waggle::graph_query
