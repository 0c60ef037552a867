#pragma once
// What a tenant has in a replication group other than its home lies under an id of its own: its annex there (ADR 0046). To logs, stores and actors
// that is a tenant like any other; no client can be it, and no list shows it. Pure; any thread.
#include "base/ids.hpp"

namespace waggle {

/// No UUID that anybody makes has this version and variant.
inline constexpr std::uint8_t annex_version = 0xfa, annex_variant = 0xea;
inline bool is_annex(const tenant_id& id) { return id.bytes[6] == annex_version && id.bytes[8] == annex_variant; }

/// In byte 7: no id hashes to an added group, so byte 9 names it.
inline constexpr std::uint8_t annex_in_added_group = 0xff;

/// How tenant ids hash to the groups that a cluster was created with. It never changes for a cluster.
struct group_hash {
  group_hash(std::uint32_t groups = 1, bool skips = false) : count(groups), skips_control(skips && groups > 1) {}
  std::uint32_t count;
  bool skips_control;  ///< group 0 gets no tenants
};

/// At home in `group`, in a cluster that was created with `groups`. It reaches the disk, so the function never changes.
tenant_id annex_of(const tenant_id& owner, group_id group, group_hash groups);

}  // namespace waggle
