#pragma once
// Which replication group a tenant's data are in: all of them, so that its quotas and its writes are in one log. Pure; any thread.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/ids.hpp"
#include "storage/apply/annex.hpp"

namespace waggle {

inline constexpr std::uint32_t replication_groups_max = 64;  ///< sets of groups are stored as bit masks

/// Until the tenant is moved (residence.hpp). `groups`: those that the cluster was created with. Nobody in particular, and a node's own records, are in group 0.
inline group_id home_group(const tenant_id& tenant, group_hash groups) {
  if (tenant.is_nil()) return group_id{};
  if (is_annex(tenant) && tenant.bytes[7] == annex_in_added_group) return group_id(tenant.bytes[9]);
  const auto mix = [](std::uint64_t x) {  // MurmurHash3's finalizer
    x = (x ^ (x >> 33)) * 0xff51afd7ed558ccdull;
    x = (x ^ (x >> 33)) * 0xc4ceb9fe1a85ec53ull;
    return x ^ (x >> 33);
  };
  std::uint64_t halves[2] = {0, 0};  // big-endian
  for (std::size_t i = 0; i < tenant.bytes.size(); ++i) halves[i / 8] = halves[i / 8] << 8 | tenant.bytes[i];
  const std::uint32_t first = groups.skips_control ? 1 : 0;
  return group_id(first + static_cast<std::uint32_t>(mix(mix(halves[0]) ^ halves[1]) % (groups.count - first)));
}

/// To which group a key of the shared database's families `points` and `meta` belongs, and the first key behind it that may be another's.
struct key_place {
  group_id group;
  std::string behind;  ///< "": there is none
  std::optional<tenant_id> tenant = {};  ///< whose it is: `group` is right unless it has moved

  template <class Chosen>
  bool is_of(group_id which, const Chosen& has_tenant) const {
    return tenant ? has_tenant(*tenant) : group == which;
  }
};
key_place place_of_key(std::string_view key, group_hash groups);

}  // namespace waggle
