#include "actors/identity/jws.hpp"

#include <jansson.h>
extern "C" {
#include <jose/cfg.h>
#include <jose/jws.h>
}

#include <algorithm>
#include <cstdarg>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <new>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>

#include "actors/identity/jwt.hpp"
#include "base/checksum.hpp"
#include "base/crypto.hpp"

namespace waggle {
namespace {

constexpr std::size_t token_bytes_max = 16'384;

struct jose_release {
  void operator()(json_t* json) const { json_decref(json); }
  void operator()(jose_cfg_t* context) const { jose_cfg_decref(context); }
};
using jose_json = std::unique_ptr<json_t, jose_release>;

jose_json parse_json(std::string_view text) {
  return jose_json(json_loadb(text.data(), text.size(), JSON_REJECT_DUPLICATES, nullptr));
}

std::string string_member(const jose_json& object, const char* name) {
  const char* const text = json_string_value(json_object_get(object.get(), name));
  return text == nullptr ? "" : text;
}

/// The default context prints to standard error why a token was refused.
std::unique_ptr<jose_cfg_t, jose_release> silent_context() {
  std::unique_ptr<jose_cfg_t, jose_release> context(jose_cfg());
  if (!context) throw std::bad_alloc();
  jose_cfg_set_err_func(context.get(), [](void*, const char*, int, std::uint64_t, const char*, va_list) {}, nullptr);
  return context;
}

}  // namespace

std::optional<jws_header> read_jws_header(std::string_view token) {
  if (token.size() > token_bytes_max || !has_jwt_shape(token)) return std::nullopt;
  const auto header = parse_json(base64url_decode(token.substr(0, token.find('.'))).value_or(""));
  for (const char* extension : {"crit", "zip", "enc"})
    if (json_object_get(header.get(), extension) != nullptr) return std::nullopt;
  jws_header read{string_member(header, "alg"), string_member(header, "kid")};
  if (read.algorithm.empty()) return std::nullopt;
  return read;
}

std::optional<std::string> verify_jws(std::string_view token, std::string_view jwk,
                                      std::span<const std::string_view> algorithms) {
  const auto header = read_jws_header(token);
  if (!header || std::ranges::find(algorithms, header->algorithm) == algorithms.end()) return std::nullopt;
  const auto key = parse_json(jwk);
  // José 11 misses half of the mismatches between the two algorithms.
  if (const auto of_key = string_member(key, "alg"); !key || (!of_key.empty() && of_key != header->algorithm))
    return std::nullopt;
  const auto first = token.find('.');
  const auto last = token.rfind('.');
  const auto payload = token.substr(first + 1, last - first - 1);
  const auto signature = token.substr(last + 1);
  // NOLINTNEXTLINE(bugprone-suspicious-stringview-data-usage): `s%` takes the length that follows
  const jose_json jws(json_pack("{s:s%,s:s%,s:s%}", "protected", token.data(), first, "payload", payload.data(),
                                payload.size(), "signature", signature.data(), signature.size()));
  if (!jws || !jose_jws_ver(silent_context().get(), jws.get(), jws.get(), key.get(), true)) return std::nullopt;
  return base64url_decode(payload);
}

std::string sign_jws(std::string_view payload, std::string_view jwk, std::string_view algorithm) {
  const auto encoded = base64url_encode(payload);
  const jose_json jws(json_pack("{s:s}", "payload", encoded.c_str()));
  const jose_json signature(
      json_pack("{s:{s:s%,s:s}}", "protected", "alg", algorithm.data(), algorithm.size(), "typ", "JWT"));
  if (!jose_jws_sig(silent_context().get(), jws.get(), signature.get(), parse_json(jwk).get()))
    throw std::runtime_error("a token could not be signed");
  return string_member(jws, "protected") + "." + encoded + "." + string_member(jws, "signature");
}

std::string hs256_jwk(std::string_view secret) {
  // HMAC hashes a key that is longer than a block (RFC 2104). José takes at most 1,024 bytes, so that is done here.
  constexpr std::size_t block_bytes = 64;
  std::string key(secret);
  if (key.size() > block_bytes) {
    const auto digest = sha256(secret);
    key.assign(digest.begin(), digest.end());
  }
  return R"({"kty":"oct","k":")" + base64url_encode(key) + R"("})";
}

}  // namespace waggle
