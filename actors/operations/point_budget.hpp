#pragma once
// Bounds the points that a query holds by memory instead of by a count. One job; one thread.
#include <functional>

#include "actors/operations/query_result.hpp"

namespace waggle::ops {

/// Asks for so many bytes in all, like `call_context::reserve_answer`.
using memory_request = std::function<result<void>(std::size_t)>;

class point_budget {
 public:
  /// A limit or an offset up to this needs no reservation.
  static constexpr std::size_t free_points = 10'001;
  /// A point, and its share of the tables that it passes through.
  static constexpr std::size_t point_bytes = 320;

  static bool is_free(std::size_t offset, std::size_t limit) { return offset < free_points && limit <= free_points; }

  /// `reserve` outlives it. Null: whoever asked has reserved the memory.
  point_budget(shard_view::views shards, const memory_request* reserve) : shards_(shards), reserve_(reserve) {}

  /// What find(limit) returns. Clients send huge limits that mean "all", so the limit grows only while it is reached.
  template <class Find>
  result<scored_points> find_up_to(std::size_t offset, std::size_t limit, Find find) {
    if (reserve_ == nullptr) return find(limit);
    if (offset >= free_points && offset >= shard_view::count(shards_, nullptr)) return scored_points();
    for (auto depth = std::min(limit, free_points);; depth = std::min(limit, 3 * depth)) {
      const bool charged = !is_free(offset, depth);
      if (charged)
        if (const auto room = (*reserve_)((held_ + offset + depth) * point_bytes); !room) return room.error();
      result<scored_points> found = find(depth);
      if (found && found->size() >= depth && depth < limit) continue;
      if (found && charged) held_ += found->size();
      return found;
    }
  }

 private:
  shard_view::views shards_;
  const memory_request* reserve_;
  std::size_t held_ = 0;
};

}  // namespace waggle::ops
