#include "storage/apply/snapshot_handover.hpp"

#include "base/checksum.hpp"
#include "base/codec.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {

std::string digest_of_snapshots(const std::vector<snapshot_record>& snapshots) {
  std::string listed;
  byte_writer w(listed);
  for (const auto& one : snapshots) {
    w.text(one.id);
    w.fixed(one.created_ms);
  }
  const auto digest = sha256(listed);
  return {digest.begin(), digest.end()};
}

result<std::optional<std::uint64_t>> hand_over_snapshots(write_overlay& store, const tenant_keyspace& keys,
                                                         const collection_record& of, std::string_view digest) {
  std::uint64_t bytes = 0;
  std::vector<snapshot_record> snapshots;
  for (std::uint32_t s = 0; s < of.config.shard_count; ++s) {
    std::vector<std::pair<std::string, std::string>> stored;
    const auto collect = [&stored](std::string_view key, std::string_view value) { stored.emplace_back(key, value); };
    const auto [begin, end] = keys.range(of.id, shard_id(s), 'z');
    if (const auto scanned = store.scan(kv_family::meta, begin, end, collect); !scanned) return scanned.error();
    for (const auto& [key, value] : stored) {
      auto record = decode_snapshot(tenant_keyspace::rest(key), value);
      if (!record) return record.error();
      bytes += record->bytes;
      if (s == 0) snapshots.push_back(std::move(*record));
      store.erase(kv_family::meta, key);
    }
  }
  // The snapshots of a distributed collection are in its shards, whose fence keeps them as the proposer saw them.
  if (!of.spread && digest_of_snapshots(snapshots) != digest) return std::optional<std::uint64_t>();
  return std::optional(bytes);
}

}  // namespace waggle
