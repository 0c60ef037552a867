#include "net/hub/lease_signature.hpp"

#include <string>

#include "base/crypto.hpp"
#include "base/json.hpp"
#include "storage/audit/audit_key.hpp"

namespace waggle {
namespace {

std::string signed_lease_text(const tenant_id& user, const hub_quota& quota) {
  std::string text = "WAGGLE-LEASE-V1\n" + to_string(user) + "\n" + std::to_string(quota.expires_ms / 1000);
  for (const auto& limit : {quota.collections, quota.points, quota.bytes, quota.per_minute, quota.per_hour,
                            quota.per_day, quota.per_month, quota.nodes, quota.relationships, quota.graph_bytes}) {
    text += '\n';
    if (limit.said) text += limit.most ? std::to_string(*limit.most) : "null";
  }
  return text;
}

failure lease_rejected(const tenant_id& user, std::string_view why) {
  failure rejected(ec::io_error, "HiveHub's quota lease cannot be verified");
  rejected.log_text = "the quota lease of tenant " + to_string(user) + " " + std::string(why);
  return rejected;
}

}  // namespace

result<void> check_lease_key(std::string_view public_key) {
  if (public_key.empty() || audit_key::parse_public(public_key)) return {};
  failure unusable(ec::validation_error,
                   "hub.entitlement.public_key must be an Ed25519 public key, as PEM text or as 32 bytes in base64");
  unusable.log_text = unusable.message;
  return unusable;
}

result<void> verify_lease(std::string_view public_key, const tenant_id& user, const hub_quota& quota,
                          std::string_view body) {
  if (public_key.empty()) return {};
  json_parser parser;
  const auto root = parser.parse(body);
  if (!root || quota.expires_ms <= 0) return lease_rejected(user, "is missing or has no expires_at");
  const auto lease = (*root)["lease"].is_object() ? (*root)["lease"] : (*root)["quota"]["lease"];
  const auto signature = lease["signature"].is_string() ? base64_decode(lease["signature"].as_string()) : std::nullopt;
  if (!signature) return lease_rejected(user, "has no signature in base64");
  const auto key = audit_key::parse_public(public_key);
  if (!key || !key->has_signed(signed_lease_text(user, quota), base64url_encode(*signature)))
    return lease_rejected(user, "does not match its signature under hub.entitlement.public_key");
  return {};
}

}  // namespace waggle
