#pragma once
// Mistakes of an operator that a starting node looks for, beyond those in the configuration's text.
#include "actors/identity/identity_book.hpp"
#include "base/error.hpp"
#include "config/settings.hpp"

namespace waggle {

/// Whether the certificate, key and CA of `server.tls` can be used.
result<void> check_tls_files(const settings& config);

/// Warns of the accounts without a tenant, administrators' logins aside. An application's key from before the switch to
/// multi-tenant mode is stored like an operator's, so a person must tell them apart.
void report_operator_accounts(const identity_book& book);

}  // namespace waggle
