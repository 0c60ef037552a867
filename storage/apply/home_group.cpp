#include "storage/apply/home_group.hpp"

#include <algorithm>

#include "storage/apply/keyspace.hpp"

namespace waggle {

/// Keys behind all tenants (group_keys.hpp, storage/kv/tenant_route): sixteen 0xff bytes, a kind, then a group or a tenant.
key_place place_of_key(std::string_view key, group_hash groups) {
  constexpr std::size_t head = sizeof(tenant_id), group_bytes = 4;
  const auto owner = tenant_keyspace::owner_of(key);
  if (!std::all_of(owner.bytes.begin(), owner.bytes.end(), [](auto byte) { return byte == 0xff; }))
    return {home_group(owner, groups), tenant_keyspace::of_verified_owner(owner).behind_owner(), owner};
  const char kind = key.size() > head ? key[head] : '\0';
  const bool of_group = std::string_view("ADEGIMS").find(kind) != std::string_view::npos;
  const auto length = head + 1 + (of_group ? group_bytes : sizeof(tenant_id));
  if (key.size() < length) return {group_id{}, std::string(key) + '\0'};  // how tenants lie on the disk
  const auto whose = key.substr(head + 1, length - head - 1);
  auto behind = tenant_keyspace::after_prefix(std::string(key.substr(0, length)));
  if (!of_group) return {home_group(tenant_keyspace::owner_of(whose), groups), std::move(behind), tenant_keyspace::owner_of(whose)};
  std::uint32_t group = 0;
  for (const char byte : whose) group = group << 8 | static_cast<std::uint8_t>(byte);
  return {group_id(group), std::move(behind)};
}

}  // namespace waggle
