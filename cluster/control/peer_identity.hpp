#pragma once
// By what nodes know each other: a key pair of each node's own, and a certificate by which a member vouches for it. The one that founds the
// cluster vouches for itself. Certificates name the member's number and never expire: who leaves is struck from the member book.
// With peer_trust.cpp the door to OpenSSL for what nodes say to each other. Pure; any thread.
#include <cstdint>
#include <string>
#include <string_view>

#include "base/error.hpp"

namespace waggle {

struct peer_identity {
  std::string key;           ///< private, PEM
  std::string certificates;  ///< PEM: its own first, then that of whoever vouched for it, and so on
};

/// A P-256 key, PEM.
result<std::string> new_peer_key();
/// PEM. CORRUPT_DATA when `key` can't be read.
result<std::string> public_key_of(const std::string& key);
/// The certificates of member `number`, whose key the public one is: a new one by `voucher`, then the voucher's. Without certificates the
/// voucher vouches for itself. VALIDATION_ERROR when the public key can't be read.
result<std::string> vouch(const peer_identity& voucher, std::uint64_t number, const std::string& public_key);

/// What a member's certificate is made out to.
std::string name_of_member(std::uint64_t number);
/// 0: not made out to a member.
std::uint64_t member_named(std::string_view name);
/// The first certificate alone; "" when there is none.
std::string first_certificate(const std::string& certificates);
/// SHA-256 of its DER form, lower-case hex; "" when it can't be read.
std::string digest_of_certificate(const std::string& certificate);

}  // namespace waggle
