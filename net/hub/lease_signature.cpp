#include "net/hub/lease_signature.hpp"

#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>

#include <memory>
#include <string>

#include "base/crypto.hpp"
#include "base/json.hpp"

namespace waggle {
namespace {

using lease_key = std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)>;

const unsigned char* octets(std::string_view text) { return reinterpret_cast<const unsigned char*>(text.data()); }

lease_key read_lease_key(std::string_view text) {
  lease_key key(nullptr, EVP_PKEY_free);
  if (text.starts_with("-----BEGIN PUBLIC KEY-----")) {
    const std::unique_ptr<BIO, decltype(&BIO_free)> pem(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())),
                                                        BIO_free);
    if (pem) key.reset(PEM_read_bio_PUBKEY(pem.get(), nullptr, nullptr, nullptr));
  } else if (const auto raw = base64_decode(text)) {
    key.reset(EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nullptr, octets(*raw), raw->size()));
  }
  if (key && EVP_PKEY_base_id(key.get()) != EVP_PKEY_ED25519) key.reset();
  return key;
}

std::string signed_lease_text(const tenant_id& user, const hub_quota& quota) {
  std::string text = "WAGGLE-LEASE-V1\n" + to_string(user) + "\n" + std::to_string(quota.expires_ms / 1000);
  for (const auto& limit : {quota.collections, quota.points, quota.bytes, quota.per_minute, quota.per_hour,
                            quota.per_day, quota.per_month, quota.nodes, quota.relationships, quota.graph_bytes}) {
    text += '\n';
    if (limit.said) text += limit.most ? std::to_string(*limit.most) : "null";
  }
  return text;
}

bool is_signed_by(std::string_view public_key, std::string_view text, std::string_view signature) {
  const auto key = read_lease_key(public_key);
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context(EVP_MD_CTX_new(), EVP_MD_CTX_free);
  const bool valid =
      key && context && EVP_DigestVerifyInit(context.get(), nullptr, nullptr, nullptr, key.get()) == 1 &&
      EVP_DigestVerify(context.get(), octets(signature), signature.size(), octets(text), text.size()) == 1;
  ERR_clear_error();  // This thread's TLS connections share the error queue.
  return valid;
}

failure lease_rejected(const tenant_id& user, std::string_view why) {
  failure rejected(ec::io_error, "HiveHub's quota lease cannot be verified");
  rejected.log_text = "the quota lease of tenant " + to_string(user) + " " + std::string(why);
  return rejected;
}

}  // namespace

result<void> check_lease_key(std::string_view public_key) {
  if (public_key.empty() || read_lease_key(public_key)) return {};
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
  if (!is_signed_by(public_key, signed_lease_text(user, quota), *signature))
    return lease_rejected(user, "does not match its signature under hub.entitlement.public_key");
  return {};
}

}  // namespace waggle
