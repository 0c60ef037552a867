#pragma once
// Verifies HiveHub's Ed25519 signature on a quota lease (docs/operations/hivehub.md). Pure; any thread.
#include <string_view>

#include "actors/protocol/hub_quota.hpp"
#include "base/error.hpp"
#include "base/ids.hpp"

namespace waggle {

/// Accepts an Ed25519 public key as PEM text or as 32 bytes in base64, and "" for none.
result<void> check_lease_key(std::string_view public_key);

/// `quota` is what was read from the response `body`. The signature covers those values and not the text, so no
/// spelling of a limit can escape it. Without a key, every response passes.
result<void> verify_lease(std::string_view public_key, const tenant_id& user, const hub_quota& quota,
                          std::string_view body);

}  // namespace waggle
