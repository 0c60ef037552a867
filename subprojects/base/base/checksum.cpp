#include "base/checksum.hpp"

#include <cryptopp/crc.h>
#include <cryptopp/sha.h>

#include <cryptopp/siphash.h>
#include <cstring>

#include "base/siphash.hpp"

namespace waggle {

std::uint32_t crc32c(std::string_view bytes) {
  CryptoPP::CRC32C crc;
  crc.Update(reinterpret_cast<const CryptoPP::byte*>(bytes.data()), bytes.size());
  std::uint32_t value = 0;
  crc.TruncatedFinal(reinterpret_cast<CryptoPP::byte*>(&value), sizeof value);
  return value;
}

std::array<std::uint8_t, 20> sha1(std::string_view bytes) {
  std::array<std::uint8_t, 20> digest;
  CryptoPP::SHA1().CalculateDigest(digest.data(), reinterpret_cast<const CryptoPP::byte*>(bytes.data()), bytes.size());
  return digest;
}

std::uint64_t content_hash(std::string_view bytes) {
  const auto digest = sha256(bytes);
  std::uint64_t value;
  std::memcpy(&value, digest.data(), sizeof value);
  return value;
}

std::uint64_t unkeyed_siphash(std::string_view bytes) {
  constexpr CryptoPP::byte key[16] = {};
  std::uint64_t digest = 0;
  CryptoPP::SipHash<2, 4>(key, sizeof key)
      .CalculateDigest(reinterpret_cast<CryptoPP::byte*>(&digest), reinterpret_cast<const CryptoPP::byte*>(bytes.data()), bytes.size());
  return digest;
}

}  // namespace waggle
