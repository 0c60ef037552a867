#pragma once
// Makes the index of a collection's object, by comparing the store with the segment files. Blocking; any thread.
#include <atomic>
#include <cstdint>

#include "storage/offload/object_reader.hpp"

namespace waggle {

/// Completes one shard of `index`, which has its `last_seq` and `files`; `open` are these files. A key that their rows
/// give byte for byte is left out. `room` shrinks by the bytes of the other keys; PAYLOAD_TOO_LARGE if they exceed it.
result<void> index_shard(const kv_store& kv, const kv_snapshot* at, const tenant_keyspace& keys, const shard_key& key,
                         const shard_files& open, object_index& index, std::uint64_t& room,
                         const std::atomic<bool>& stop);

}  // namespace waggle
