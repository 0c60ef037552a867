#include "storage/payload/id_hash.hpp"

#include <array>
#include <bit>
#include <charconv>

#include "base/siphash.hpp"
#include "storage/payload/uuid.hpp"

namespace waggle {

std::uint64_t slice_hash(std::string_view id) {
  static_assert(std::endian::native == std::endian::little);
  const auto hash_of = [](const auto& bytes) {
    return unkeyed_siphash({reinterpret_cast<const char*>(&bytes), sizeof bytes});
  };
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(id.begin(), id.end(), number);
  if (error == std::errc{} && end == id.end() && (id.size() == 1 || id.front() != '0')) return hash_of(number);
  auto digits = canonical_uuid(id);
  if (!digits) return unkeyed_siphash(id);
  std::erase(*digits, '-');
  std::array<std::uint8_t, 16> bytes{};
  const char* pair = digits->data();
  for (auto& byte : bytes) pair = std::from_chars(pair, pair + 2, byte, 16).ptr;
  return hash_of(bytes);
}

}  // namespace waggle
