#include "base/packed_floats.hpp"

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>

namespace waggle {
namespace {

static_assert(std::endian::native == std::endian::little);

constexpr std::string_view marker = "f32:";
constexpr std::string_view alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
constexpr std::uint32_t not_a_digit = 1U << 31;

// Every gRPC search passes through here twice, so the tables take a group of three bytes in few steps.

/// The two digits of each 12 bits.
constexpr auto digit_pairs = [] {
  std::array<std::array<char, 2>, 4096> pairs{};
  for (std::size_t bits = 0; bits < pairs.size(); ++bits) pairs[bits] = {alphabet[bits >> 6], alphabet[bits & 63]};
  return pairs;
}();

/// What a character adds to the group's bytes, in memory order, at each of the four places.
constexpr auto digit_bits = [] {
  std::array<std::array<std::uint32_t, 256>, 4> places{};
  for (std::size_t place = 0; place < places.size(); ++place) {
    places[place].fill(not_a_digit);
    for (std::uint32_t digit = 0; digit < alphabet.size(); ++digit)
      places[place][static_cast<unsigned char>(alphabet[digit])] = __builtin_bswap32(digit << (26 - 6 * place));
  }
  return places;
}();

void pack_group(const char* from, char* to) {
  const auto byte = [from](int i) { return static_cast<std::uint32_t>(static_cast<unsigned char>(from[i])); };
  const auto bits = byte(0) << 16 | byte(1) << 8 | byte(2);
  std::memcpy(to, &digit_pairs[bits >> 12], 2);
  std::memcpy(to + 2, &digit_pairs[bits & 4095], 2);
}

std::uint32_t unpack_group(const char* from) {
  const auto at = [from](std::size_t place) { return digit_bits[place][static_cast<unsigned char>(from[place])]; };
  return at(0) | at(1) | at(2) | at(3);
}

}  // namespace

void append_packed_floats(std::string& out, std::string_view bytes) {
  out.append(1, '"').append(marker);
  const auto begin = out.size(), groups = bytes.size() / 3;
  out.resize(begin + 4 * groups + 4);
  char* to = out.data() + begin;
  for (std::size_t i = 0; i < groups; ++i) pack_group(bytes.data() + 3 * i, to + 4 * i);
  std::array<char, 3> last{};
  bytes.copy(last.data(), last.size(), 3 * groups);
  pack_group(last.data(), to + 4 * groups);
  out.resize(begin + (4 * bytes.size() + 2) / 3);
  out += '"';
}

bool read_packed_floats(std::string_view text, std::vector<float>& out) {
  if (!text.starts_with(marker)) return false;
  text.remove_prefix(marker.size());
  const auto bytes = text.size() * 3 / 4, groups = text.size() / 4;
  if (bytes % sizeof(float) != 0 || text.size() % 4 == 1) return false;
  out.resize(bytes / sizeof(float) + 1);  // each group writes four bytes
  auto* to = reinterpret_cast<char*>(out.data());
  std::array<char, 4> last{'A', 'A', 'A', 'A'};
  text.copy(last.data(), last.size(), 4 * groups);
  std::uint32_t seen = 0;
  const auto unpack = [&](const char* from, std::size_t group) {
    const auto bits = unpack_group(from);
    std::memcpy(to + 3 * group, &bits, sizeof bits);
    seen |= bits;
  };
  for (std::size_t i = 0; i < groups; ++i) unpack(text.data() + 4 * i, i);
  unpack(last.data(), groups);
  out.pop_back();
  return (seen & not_a_digit) == 0;
}

}  // namespace waggle
