#pragma once
// JSON Web Signatures in compact form (RFC 7515). The door to the José library. Pure; any thread.
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace waggle {

struct jws_header {
  std::string algorithm;
  std::string key_id;  ///< empty if there is none
};

/// Not verified. None if the token is malformed, too long, or needs an extension of JWS.
std::optional<jws_header> read_jws_header(std::string_view token);

/// The payload, if the token was signed with `jwk` (a JSON Web Key, as JSON) and one of `algorithms`.
std::optional<std::string> verify_jws(std::string_view token, std::string_view jwk,
                                      std::span<const std::string_view> algorithms);

/// A token of type JWT. Throws if the key does not suit the algorithm.
std::string sign_jws(std::string_view payload, std::string_view jwk, std::string_view algorithm);

/// The key for HS256 with this secret, which has at least 32 bytes.
std::string hs256_jwk(std::string_view secret);

}  // namespace waggle
