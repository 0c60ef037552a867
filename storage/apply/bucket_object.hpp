#pragma once
// What a tenant's account knows of one of its objects in the bucket. Pure values; any thread.
#include <cstdint>

#include "base/ids.hpp"
#include "storage/log/offload_operation.hpp"

namespace waggle {

///   uploading ─▶ live ─▶ onloading ─▶ released
///       │          └────────┴─▶ history ─▶ released, or live again
///       └─▶ abandoned
enum class object_state : std::uint8_t {
  uploading,
  live,       ///< the only copy of its collection's points
  onloading,  ///< the same, while they return to the store
  history,    ///< the collection is deleted, and a restore or point-in-time recovery may need it
  released,   ///< any node may delete it
  abandoned,  ///< likewise, but its upload may still be running
};

struct bucket_object {
  bool holds_collection() const { return state == object_state::live || state == object_state::onloading; }
  bool is_garbage() const { return state >= object_state::released; }
  bool operator==(const bucket_object&) const = default;

  object_id id;
  collection_id collection;
  object_state state = object_state::uploading;
  std::int64_t since_ms = 0;  ///< of that state
  std::uint64_t object_bytes = 0;
  std::uint64_t points = 0;
  std::uint64_t logical_bytes = 0;
};

}  // namespace waggle
