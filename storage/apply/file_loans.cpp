#include "storage/apply/file_loans.hpp"

#include <algorithm>

#include "base/checksum.hpp"
#include "base/time_slice.hpp"
#include "storage/apply/nearby_points.hpp"
#include "storage/kv/damage_registry.hpp"
#include "storage/kv/stored_references.hpp"
#include "storage/kv/value_sharing.hpp"

namespace waggle {
namespace {

/// Zeros may stand for what is lost.
bool has_extents_of(const value_reference& reference, std::string_view whole) {
  return std::ranges::all_of(reference.extents, [whole](const value_reference::extent& one) {
    const auto bytes = whole.substr(std::min<std::size_t>(one.position, whole.size()), one.size);
    return bytes.size() == one.size && bytes.find_first_not_of('\0') != std::string_view::npos &&
           crc32c(bytes) == one.crc;
  });
}

}  // namespace

std::optional<std::string> file_loans::refer(kv_store& kv, std::string_view from_key, const value_reference& stored,
                                             std::string_view to_key, std::string_view whole) {
  if (stored.file == value_reference::no_file) return std::nullopt;
  const auto [loan, is_new] = loans_.try_emplace({std::string(to_key.substr(0, shard_prefix_bytes)), stored.file});
  if (is_new)
    loan->second =
        value_sharing(kv).lend(std::string(from_key.substr(0, shard_prefix_bytes)), stored.file, loan->first.first);
  if (!loan->second) return std::nullopt;
  return value_reference::encode(*loan->second, stored.extents, whole);
}

void file_loans::keep_references(kv_store& kv, write_overlay& batch, const shard_key& shard,
                                 std::vector<std::string> ids) {
  // The vectors may have been read around a broken link.
  if (ids.empty() || kv.damage().has(damage_kind::corrupt_file, shard.owner, shard.collection)) return;
  const auto keys = tenant_keyspace::of_verified_owner(shard.owner);
  const auto prefix = keys.point(shard.collection, shard.shard, "");
  if (!value_sharing(kv).has_links(prefix.substr(0, shard_prefix_bytes))) return;
  std::ranges::sort(ids);
  const write_overlay store(kv);
  const auto nearby = [&] {
    const stored_references unresolved;
    return read_nearby_points(store, keys, shard.collection, shard.shard, ids);
  }();
  for (const auto& id : ids) {
    end_slice_if_over();
    const auto key = prefix + id;
    const auto* whole = batch.pending_point(key);
    if (!nearby || whole == nullptr || whole->starts_with(value_reference::version_1)) continue;
    const auto known = nearby->find(id);
    const stored_references unresolved;
    const auto stored =
        known != nearby->end() ? result<std::optional<std::string>>(known->second) : store.get(kv_family::points, key);
    const auto before = stored && *stored ? value_reference::decode(**stored) : std::nullopt;
    if (!before || !has_extents_of(*before, *whole)) continue;
    if (auto reference = refer(kv, key, *before, key, *whole)) batch.put_reference(key, std::move(*reference));
  }
}

}  // namespace waggle
