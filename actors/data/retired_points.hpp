#pragma once
// Points that are kept only for a restore. Losing their vectors degrades no node (ADR 0090). Blocking; any thread.
#include <string>

#include "actors/data/shared_vectors.hpp"
#include "storage/apply/deleted_collection.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/kv/archived_shard.hpp"

namespace waggle {

/// Whether the shard's keys of that kind belong to the history or to a deleted collection. False if that cannot be
/// read.
inline bool are_kept_for_restores(const kv_store& kv, const std::string& shard, char kind) {
  if (is_history_only(kv, shard, kind)) return true;
  const auto key = shard_of_prefix(shard);
  const auto deleted = find_deleted_collection(write_overlay(kv), key.owner, key.collection);
  return deleted && *deleted;
}

}  // namespace waggle
