#pragma once
// A traversal mostly waits for memory. So operators collect a few entities before they pass them on, and have the graph
// fetch at once what later operators have read of that variable so far. It never changes a result. One thread.
#include <array>
#include <cstddef>
#include <span>

#include "graph_query/executor/context.hpp"

namespace waggle::graph_query {

inline constexpr std::size_t read_ahead_length = 16;

/// The next entities that a variable will hold.
class read_ahead {
 public:
  read_ahead(entity_kind kind, slot variable, context& c) : kind_(kind), read_(c.parts_read[variable]), g_(c.data) {}

  /// Returns whether it is full.
  bool add(entity_id id) {
    ids_.at(size_++) = id;
    return size_ == ids_.size();
  }
  bool empty() const { return next_ == size_; }

  /// Nothing is added from the first call until it is empty.
  entity_id take() {
    if (const auto wanted = static_cast<entity_parts>(read_ & ~fetched_); wanted != 0 && next_ + 1 < size_) {
      g_.prefetch(kind_, std::span(ids_).subspan(next_, size_ - next_), wanted);
      fetched_ = read_;
    }
    const auto id = ids_.at(next_++);
    if (empty()) next_ = size_ = fetched_ = 0;
    return id;
  }

 private:
  entity_kind kind_;
  const entity_parts& read_;
  entity_parts fetched_ = 0;
  const graph& g_;
  std::array<entity_id, read_ahead_length> ids_{};
  std::size_t size_ = 0;
  std::size_t next_ = 0;
};

}  // namespace waggle::graph_query
