#pragma once
// Mistakes of an operator that a starting node looks for, beyond those in the configuration's text.
#include "base/error.hpp"
#include "config/settings.hpp"

namespace waggle {

class kv_store;
class local_identity;
class node_records;
class runtime;
class tenant_roll;
struct keeping;

/// Whether the files of `server.tls` and the public key for leases can be used.
result<void> check_key_material(const settings& config);

/// Data that has accounts or tenants is served without authentication only if the configuration says so. It blocks.
result<void> check_open_start(const settings& config, const keeping& kept, const node_records& records,
                              const kv_store& kv);

/// Settles the accounts whose origin the store shows, and warns of the others. It blocks, and needs a log that accepts
/// writes. `identity` is null without `auth.enabled`.
result<void> check_accounts(local_identity* identity, tenant_roll& roll, runtime& rt, const settings& config);

}  // namespace waggle
