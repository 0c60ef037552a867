#include "storage/apply/group_scan.hpp"

#include "base/checksum.hpp"
#include "base/codec.hpp"
#include "storage/apply/home_group.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/apply/residence.hpp"
#include "storage/kv/lost_record_transfer.hpp"
#include "storage/kv/quarantined_records.hpp"
#include "storage/kv/value_reference.hpp"

namespace waggle {
namespace {
char kind_of(std::string_view key) {
  constexpr std::size_t kind_at = tenant_keyspace::prefix_bytes - 1;
  return key.size() > kind_at ? key[kind_at] : '\0';
}
/// Which files a shard has.
bool is_own_business(kv_family family, std::string_view key) { return family == kv_family::points && kind_of(key) == 'M'; }
/// What is gone from files, and graphs that are in none yet: each node forgets them when it has built new ones. The archive's journal
/// has a record for each batch of apply, and replicas cut their batches differently.
bool is_forgotten_in_time(kv_family family, std::string_view key) {
  return family == kv_family::points && (kind_of(key) == 'T' || kind_of(key) == 'G' || kind_of(key) == 'J');
}

result<void> scan(const kv_store& kv, const kv_snapshot* at, kv_family family, std::string_view after, group_id group, group_hash groups,
                  bool with_released, kv_store::visitor visit) {
  const lost_vectors_as_references carried;
  std::string buffer;
  const auto tenants = residences::read(kv, at, group);
  if (!tenants) return tenants.error();
  const auto has = [&](const tenant_id& tenant) { return with_released ? tenants->may_have(tenant, groups) : tenants->has(tenant, groups); };
  auto begin = after.empty() ? std::string() : std::string(after) + '\0';
  for (bool others = true; others;) {
    std::string behind_others;
    const auto look = [&](std::string_view key, std::string_view value) {
      if (auto place = place_of_key(key, groups); !place.is_of(group, has)) {
        behind_others = std::move(place.behind);
        return false;
      }
      return is_own_business(family, key) || visit(key, portable_value(family, key, value, buffer));
    };
    if (auto scanned = kv.scan(family, begin, "", look, at); !scanned) return scanned;
    others = !behind_others.empty();
    begin = std::move(behind_others);
  }
  return {};
}
}  // namespace

result<void> scan_group(const kv_store& kv, const kv_snapshot* at, kv_family family, std::string_view after, group_id group,
                        group_hash groups, kv_store::visitor visit) {
  return scan(kv, at, family, after, group, groups, true, visit);
}

result<state_digest> digest_of_group(const kv_store& kv, const kv_snapshot* at, group_id group, group_hash groups,
                                     const std::function<bool()>& give_up, std::string* lost) {
  constexpr std::size_t block_bytes = 1u << 20;
  state_digest so_far{};
  std::string block, lost_keys;
  const auto close_block = [&] {
    block.append(so_far.begin(), so_far.end());
    so_far = sha256(block);
    block.clear();
  };
  for (const auto family : {kv_family::points, kv_family::meta}) {
    bool given_up = false;
    const auto take = [&](std::string_view key, std::string_view value) {
      if (is_forgotten_in_time(family, key)) return true;
      if (is_value_reference(family, key, value)) {
        const auto keys = sha256(lost_keys.append(key));
        lost_keys.assign(keys.begin(), keys.end());
        value = "";
      }
      byte_writer w(block);
      w.text(key);
      w.text(value);
      if (block.size() < block_bytes) return true;
      close_block();
      given_up = give_up();
      return !given_up;
    };
    if (auto scanned = scan(kv, at, family, "", group, groups, false, take); !scanned) return scanned.error();
    if (given_up || give_up()) return failure(ec::shutting_down);
    close_block();
  }
  if (lost != nullptr) *lost = std::move(lost_keys);
  return so_far;
}

}  // namespace waggle
