#pragma once
// The Content-MD5 header (RFC 1864). It detects damage in transit and authenticates nothing. Pure; any thread.
#include <openssl/evp.h>

#include <array>
#include <string>
#include <string_view>

#include "base/crypto.hpp"

namespace waggle {

/// Empty where OpenSSL is configured without MD5.
inline std::string content_md5(std::string_view body) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned size = 0;
  if (EVP_Digest(body.data(), body.size(), digest.data(), &size, EVP_md5(), nullptr) != 1) return {};
  return base64_encode({reinterpret_cast<const char*>(digest.data()), size});
}

}  // namespace waggle
