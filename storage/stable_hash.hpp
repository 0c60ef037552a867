#pragma once
// Hashes that reach the disk, so they never change. Pure; any thread.
#include <cstdint>
#include <string_view>

namespace waggle {

/// FNV-1a 64. It leaves the high bits of short texts poor.
constexpr std::uint64_t fnv1a(std::string_view bytes) {
  std::uint64_t h = 0xCBF29CE484222325ull;
  for (const char c : bytes) h = (h ^ static_cast<unsigned char>(c)) * 0x00000100000001B3ull;
  return h;
}

/// fmix64 of MurmurHash3 (Austin Appleby, public domain): a bijection.
constexpr std::uint64_t finish_hash(std::uint64_t h) {
  h = (h ^ h >> 33) * 0xFF51AFD7ED558CCDull;
  h = (h ^ h >> 33) * 0xC4CEB9FE1A85EC53ull;
  return h ^ h >> 33;
}

}  // namespace waggle
