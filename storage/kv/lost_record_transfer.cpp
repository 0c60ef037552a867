#include "storage/kv/lost_record_transfer.hpp"

#include <chrono>
#include <optional>

#include "base/checksum.hpp"
#include "storage/kv/quarantined_records.hpp"
#include "storage/kv/value_reference.hpp"

namespace waggle {
namespace {

/// `donor` may be another version of the point, if the checksums show that it has the same vectors.
std::optional<std::string> with_vectors_of(const value_reference& lost, std::string_view donor) {
  std::string whole;
  lost.expand(whole);
  for (const auto& extent : lost.extents) {
    if (extent.crc == value_reference::unknown_crc || extent.position + extent.size > donor.size()) return std::nullopt;
    const auto bytes = donor.substr(extent.position, extent.size);
    if (crc32c(bytes) != extent.crc) return std::nullopt;
    whole.replace(extent.position, extent.size, bytes);
  }
  return whole;
}

result<void> salvage_record(const kv_store& replaced, kv_store& snapshot, const std::string& key,
                            const value_reference& lost) {
  std::string donor;
  const auto found = replaced.get(kv_family::points, key, donor);
  if (!found || !*found || is_value_reference(kv_family::points, key, donor)) return {};
  const auto healed = quarantined_records(snapshot).heal(key, with_vectors_of(lost, donor).value_or(donor));
  return healed ? result<void>() : healed.error();
}

}  // namespace

std::string_view portable_value(kv_family family, std::string_view key, std::string_view value, std::string& buffer) {
  const auto lost = is_value_reference(family, key, value) ? value_reference::decode(value) : std::nullopt;
  if (!lost) return value;
  buffer = lost->detached();
  return buffer;
}

void quarantined_shards::note(kv_family family, std::string_view key, std::string_view value) {
  if (is_value_reference(family, key, value)) shards_.emplace(key.substr(0, shard_prefix_bytes));
}

void quarantined_shards::mark(kv_batch& batch) const {
  // No entry writes these marks, so the time tells them from earlier ones.
  const auto now = std::chrono::system_clock::now().time_since_epoch().count();
  quarantined_records::mark(batch, shards_, log_index(static_cast<std::uint64_t>(now)));
}

result<void> salvage_vectors(const kv_store& replaced, kv_store& snapshot) {
  const auto marks = quarantined_records(snapshot).marks();
  if (!marks) return marks.error();
  const lost_vectors_as_references as_stored;
  result<void> status;
  const auto salvage = [&](std::string_view key, std::string_view value) {
    if (const auto lost = holds_point_record(key) ? value_reference::decode(value) : std::nullopt)
      status = salvage_record(replaced, snapshot, std::string(key), *lost);
    return status.has_value();
  };
  for (const auto& [shard, mark] : *marks) {
    if (auto scanned = snapshot.scan(kv_family::points, shard, shard + '\xff', salvage); !scanned) return scanned;
    if (!status) return status;
  }
  return marks->empty() ? status : snapshot.sync_wal();
}

}  // namespace waggle
