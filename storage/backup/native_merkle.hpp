#pragma once
// The root of a Merkle tree as RFC 6962 §2.1 builds it, over leaves that come one by one: equal roots, equal contents. Memory grows
// with the logarithm of their number. Pure; one thread.
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/hex.hpp"

namespace waggle {

class merkle_root {
 public:
  using hash = std::array<std::uint8_t, 32>;
  static hash of_leaf(std::string_view content);

  void add(const hash& leaf);
  std::uint64_t leaves() const { return leaves_; }
  /// Of all so far; begins anew.
  hash take();

 private:
  std::vector<hash> full_;  ///< roots of full trees, the largest first; their sizes are the bits of `leaves_`
  std::uint64_t leaves_ = 0;
};

}  // namespace waggle
