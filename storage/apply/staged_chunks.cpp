#include "storage/apply/staged_chunks.hpp"

#include <limits>

#include "storage/apply/records.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {

bool record_has_lapsed(std::string_view bytes, std::int64_t now_ms) {
  return has_ended(bytes, now_ms) && !has_ended(bytes, 0);
}

result<void> visit_staged(const collection_store& store, const tenant_keyspace& keys, collection_id collection,
                          shard_id shard, std::int64_t stage, const std::function<bool(std::string_view id)>& visit) {
  const seq_no last(std::numeric_limits<std::uint64_t>::max());
  return store.scan(kv_family::points, keys.expiry(collection, shard, stage, seq_no{}),
                    keys.expiry(collection, shard, stage, last),
                    [&visit](std::string_view /*key*/, std::string_view id) { return visit(id); });
}

result<std::uint64_t> count_staged(const collection_store& store, const tenant_keyspace& keys, collection_id collection,
                                   shard_id shard) {
  std::uint64_t count = 0;
  const auto scanned = store.scan(kv_family::points, keys.expiry(collection, shard, chunk_stage::failed, seq_no{}),
                                  keys.range(collection, shard, 'X').second,
                                  [&count](std::string_view /*key*/, std::string_view /*id*/) { return ++count != 0; });
  if (!scanned) return scanned.error();
  return count;
}

}  // namespace waggle
