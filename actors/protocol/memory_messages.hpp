#pragma once
// The messages that keep a node within its memory budget (ADR 0066).
#include <cstdint>

#include "actors/runtime/message.hpp"
#include "base/ids.hpp"

namespace waggle {

/// Passed down from the tenant directory to a collection's shards. It loads nothing on its way.
struct reclaim_memory {
  enum class action : std::uint8_t {
    seal,      ///< where the rows are enough for a graph and codes
    seal_all,  ///< however few they are
    unload,
    move_to_disk,
  };
  tenant_id owner;
  collection_id collection;
  action what = action::seal;
};
struct load_estimated {
  std::uint64_t bytes = 0;
};
struct recheck_memory {};

}  // namespace waggle

WAGGLE_MESSAGE(waggle::reclaim_memory)
WAGGLE_MESSAGE(waggle::load_estimated)
WAGGLE_MESSAGE(waggle::recheck_memory)
