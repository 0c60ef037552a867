#include "storage/payload/id_hash.hpp"

#include <cryptopp/siphash.h>

#include <array>
#include <bit>
#include <charconv>
#include <span>

#include "storage/payload/uuid.hpp"

namespace waggle {
namespace {

static_assert(std::endian::native == std::endian::little);

std::uint64_t sip_hash(std::span<const CryptoPP::byte> bytes) {
  constexpr std::array<CryptoPP::byte, 16> key{};
  std::array<CryptoPP::byte, 8> digest{};
  CryptoPP::SipHash<2, 4>(key.data(), key.size()).CalculateDigest(digest.data(), bytes.data(), bytes.size());
  return std::bit_cast<std::uint64_t>(digest);
}

}  // namespace

std::uint64_t slice_hash(std::string_view id) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(id.begin(), id.end(), number);
  if (error == std::errc{} && end == id.end() && (id.size() == 1 || id.front() != '0'))
    return sip_hash(std::bit_cast<std::array<CryptoPP::byte, 8>>(number));
  auto digits = canonical_uuid(id);
  if (!digits) return sip_hash({reinterpret_cast<const CryptoPP::byte*>(id.data()), id.size()});
  std::erase(*digits, '-');
  std::array<CryptoPP::byte, 16> bytes{};
  const char* pair = digits->data();
  for (auto& byte : bytes) pair = std::from_chars(pair, pair + 2, byte, 16).ptr;
  return sip_hash(bytes);
}

}  // namespace waggle
