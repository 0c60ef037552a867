#pragma once
// Signs a service request to a node, in version 2. Any thread.
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "auth/request_signature.hpp"
#include "base/clock.hpp"
#include "base/crypto.hpp"

namespace waggle {

/// The headers for one attempt, since a nonce is accepted only once. None without a secret.
inline std::vector<std::pair<std::string, std::string>> outbound_signature(std::string_view secret_base64,
                                                                           std::string_view method,
                                                                           std::string_view path,
                                                                           std::string_view body) {
  const auto secret = read_signing_secret(secret_base64);
  if (!secret) return {};
  const auto timestamp = std::to_string(system_clock().unix_ms() / 1000);
  const auto nonce = random_alphanumeric(32);
  const signed_request request{.method = method, .path = path, .body = body, .timestamp = timestamp, .nonce = nonce};
  return {{"x-hivehub-signature", hmac_sha256_hex(*secret, canonical_text(signature_version::v2, request))},
          {"x-hivehub-signature-version", "2"},
          {"x-hivehub-timestamp", timestamp},
          {"x-hivehub-nonce", nonce}};
}

}  // namespace waggle
