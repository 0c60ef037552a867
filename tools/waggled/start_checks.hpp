#pragma once
// Mistakes of an operator that a starting node looks for, beyond those in the configuration's text.
#include "base/error.hpp"
#include "config/settings.hpp"

namespace waggle {

class local_identity;
class runtime;
class tenant_roll;

/// Whether the files of `server.tls` and the public key for leases can be used.
result<void> check_key_material(const settings& config);

/// Settles the accounts whose origin the store shows, and warns of the others. It blocks, and needs a log that accepts
/// writes. `identity` is null without `auth.enabled`.
result<void> check_accounts(local_identity* identity, tenant_roll& roll, runtime& rt, const settings& config);

}  // namespace waggle
