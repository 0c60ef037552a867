#pragma once
// What rows take in memory. A plain value.
#include <cstdint>

namespace waggle {

/// Bytes by what they serve.
struct run_bytes {
  std::uint64_t vectors = 0;
  std::uint64_t payload = 0;
  std::uint64_t index = 0;  ///< ids, seqs, liveness, norms, postings, sparse vectors, graph
  run_bytes& operator+=(const run_bytes& other) {
    vectors += other.vectors, payload += other.payload, index += other.index;
    return *this;
  }
  std::uint64_t total() const { return vectors + payload + index; }
  bool operator==(const run_bytes&) const = default;
};

}  // namespace waggle
