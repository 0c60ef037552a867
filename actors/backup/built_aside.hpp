#pragma once
// Collections that restores build: their owner has them, but they have no name yet. Blocks.
#include <vector>

#include "storage/apply/keyspace.hpp"
#include "storage/apply/records.hpp"
#include "storage/kv/fwd.hpp"
#include "storage/kv/kv_batch.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {

inline result<std::vector<collection_record>> all_aside(const kv_store& kv, const tenant_context& owner) {
  std::vector<collection_record> list;
  result<void> bad;
  const auto [begin, end] = tenant_keyspace(owner).range(collection_id{}, shard_id{}, 'H');
  const auto scanned = kv.scan(kv_family::meta, begin, end, [&](std::string_view, std::string_view value) {
    auto record = decode_collection(value);
    if (record)
      list.push_back(std::move(*record));
    else
      bad = record.error();
    return bad.has_value();
  });
  if (!scanned) return scanned.error();
  if (!bad) return bad.error();
  return list;
}

}  // namespace waggle
