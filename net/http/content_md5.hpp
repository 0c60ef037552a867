#pragma once
// The Content-MD5 header (RFC 1864). It detects damage in transit and authenticates nothing. Pure; any thread.
#include <openssl/evp.h>

#include <array>
#include <string>
#include <string_view>

namespace waggle {

/// Empty where OpenSSL is configured without MD5.
inline std::string content_md5(std::string_view body) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  std::array<unsigned char, 32> base64{};
  unsigned size = 0;
  if (EVP_Digest(body.data(), body.size(), digest.data(), &size, EVP_md5(), nullptr) != 1) return {};
  const int length = EVP_EncodeBlock(base64.data(), digest.data(), static_cast<int>(size));
  return {base64.begin(), base64.begin() + length};
}

}  // namespace waggle
