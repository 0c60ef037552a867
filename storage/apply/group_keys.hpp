#pragma once
// Keys of a replication group itself, in family `meta` of the shared database, and what stands under them. They stand behind
// every tenant: sixteen 0xff bytes are no UUID (storage/kv/tenant_route has keys there, too). Pure; any thread.
#include <string>

#include "storage/apply/keyspace.hpp"
#include "storage/apply/state_machine.hpp"

namespace waggle {

namespace group_keys {

inline std::string key(char kind, group_id group) {
  std::string key(16, '\xff');
  key += kind;
  for (int shift = 24; shift >= 0; shift -= 8) key += static_cast<char>(group.value >> shift);
  return key;
}
/// Log index (be64) up to which entries have been applied.
inline std::string applied(group_id group) { return key('A', group); }
/// Log index (be64) of the last entry that a single node refused because of damage.
inline std::string refused(group_id group) { return applied(group) + 'r'; }
/// Log index (be64) up to which every tenant's database holds them durably.
inline std::string durable(group_id group) { return key('S', group); }
inline std::string totals(group_id group) { return key('G', group); }
/// Key of the outcome that is remembered of the entry at `index`.
inline std::string window(group_id group, log_index index) { return key('E', group) + tenant_keyspace::be64(index.value); }
/// What the keys of tenants begin with that have moved into the group or out of it.
inline std::string residences(group_id group) { return key('M', group); }
inline std::string residence(group_id group, const tenant_id& tenant) { return residences(group).append(tenant.bytes.begin(), tenant.bytes.end()); }
/// How tenants lie on the disk: layout.cpp.
inline std::string layout() { return std::string(16, '\xff') + 'L'; }

/// What an entry of nobody's did, which has a request id: usage that was read, in a group that is not nobody's home.
inline std::string request(group_id group, const request_id& id) {
  return key('D', group).append(id.bytes.begin(), id.bytes.end());
}

inline std::string encode(const group_totals& totals) {
  return tenant_keyspace::be64(totals.collections) + tenant_keyspace::be64(totals.points);
}

}  // namespace group_keys

}  // namespace waggle
