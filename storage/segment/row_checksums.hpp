#pragma once
// Checksums of each 4 KiB of the sections that filters read: seqs, ids and payloads. The file has only one checksum per
// section; these are taken when it is opened, so that single rows can be verified later. Owned by a segment; any
// thread.
#include <atomic>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "storage/segment/segment_format.hpp"

namespace waggle {

class row_checksums {
 public:
  /// `layout` has just been verified, and outlives this.
  explicit row_checksums(const segment_layout& layout);
  std::size_t bytes() const { return crcs_.size() * sizeof(std::uint32_t); }

  /// The payload index has read a payload.
  void note_index_read() const { index_reads_.fetch_add(1, std::memory_order_relaxed); }
  /// Whether `all_intact` has held since the last of those reads.
  bool index_is_verified() const { return verified_index_reads_ == index_reads_; }

  // These stop at the thread's work limit.
  bool all_intact() const;
  /// Everything but the payloads.
  bool keys_intact() const;
  /// Not for the container of a vector space, which has only seqs.
  bool rows_intact(std::span<const std::uint32_t> rows) const;

 private:
  class verifier;

  const segment_layout& layout_;
  std::string_view covered_;
  std::vector<std::uint32_t> crcs_;
  mutable std::atomic<std::uint64_t> index_reads_{0}, verified_index_reads_{0};
};

}  // namespace waggle
