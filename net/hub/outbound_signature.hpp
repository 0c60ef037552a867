#pragma once
// Signs calls to HiveHub (`hub.sign_outbound`) in its own format, version 1, and service requests to a node. Any
// thread.
#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "auth/request_signature.hpp"
#include "base/clock.hpp"
#include "base/crypto.hpp"

namespace waggle {

/// The headers for one attempt, since a nonce is accepted only once. None without a secret.
inline std::vector<std::pair<std::string, std::string>> outbound_signature(
    std::string_view secret_base64, std::string_view method, std::string_view target, std::string_view body,
    signature_version version = signature_version::v1) {
  const auto secret = read_signing_secret(secret_base64);
  if (!secret) return {};
  const auto timestamp = std::to_string(system_clock().unix_ms() / 1000);
  const auto nonce = random_alphanumeric(32);
  const signed_request request{.method = method,
                               .path = target.substr(0, target.find('?')),
                               .query = target.substr(std::min(target.find('?'), target.size() - 1) + 1),
                               .body = body,
                               .timestamp = timestamp,
                               .nonce = nonce};
  std::vector<std::pair<std::string, std::string>> headers{
      {"x-hivehub-signature", hmac_sha256_hex(*secret, canonical_text(version, request))},
      {"x-hivehub-timestamp", timestamp},
      {"x-hivehub-nonce", nonce}};
  if (version == signature_version::v2) headers.emplace_back("x-hivehub-signature-version", "2");
  return headers;
}

}  // namespace waggle
