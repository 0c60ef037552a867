#pragma once
// The entities that a part of a full-text query matches, with their scores, charged to the budget. One thread.
#include <cstdint>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "graph_query/budget.hpp"
#include "graph_query/values/value.hpp"

namespace waggle::graph_query {

struct scored_id {
  entity_id id;
  double score;
};

/// Ascending by id.
class scored_ids {
 public:
  /// Which entities of two lists stay. The scores of those in both are added.
  enum class operation : std::uint8_t { either, both, first, only_first };

  std::span<scored_id> items() { return items_; }

  void append(entity_id id, double score) {
    budget::spend();
    items_.push_back({id, score});
    memory_->grow_to(items_.capacity() * sizeof(scored_id));
  }

  void combine(operation how, const scored_ids& second) {
    scored_ids result;
    budget::spend(items_.size() + second.items_.size());
    auto other = second.items_.begin();
    const auto end = second.items_.end();
    for (const auto& item : items_) {
      for (; other != end && other->id < item.id; ++other)
        if (how == operation::either) result.append(other->id, other->score);
      if (other != end && other->id == item.id) {
        if (how != operation::only_first) result.append(item.id, item.score + other->score);
        ++other;
      } else if (how != operation::both) {
        result.append(item.id, item.score);
      }
    }
    for (; how == operation::either && other != end; ++other) result.append(other->id, other->score);
    *this = std::move(result);
  }

 private:
  std::vector<scored_id> items_;
  std::unique_ptr<reservation> memory_ = std::make_unique<reservation>();
};

}  // namespace waggle::graph_query
