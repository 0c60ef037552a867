#pragma once
// Checksums of each row and each vector, for results, and of each 4 KiB of the sections that filters read: seqs, ids
// and payloads. The file has only one checksum per section; these are taken when it is opened, so that parts can be
// verified later. Owned by a segment; any thread.
#include <atomic>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "storage/segment/row_source.hpp"
#include "storage/segment/segment_format.hpp"

namespace waggle {

class segment;

class row_checksums {
 public:
  /// `of` has just been verified, and outlives this. A vector space also names its file's segment, and its rows there.
  row_checksums(const segment& of, const segment_layout& layout, const segment* whole,
                std::span<const std::uint32_t> rows_in_whole);
  std::size_t bytes() const {
    return (crcs_.size() + row_hashes_.size() + vector_hashes_.size()) * sizeof(std::uint32_t);
  }

  /// Whether `row`, as it was read from that place, has the seq, id, payload and sparse vector that were loaded.
  bool row_intact(std::size_t number, const row_fields& row) const;
  /// The same for its default and named vectors.
  bool vectors_intact(const row_fields& row) const;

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

  void hash_rows();

  const segment& own_;
  const segment_layout& layout_;
  const segment* whole_;
  std::span<const std::uint32_t> rows_in_whole_;
  std::string_view covered_;
  std::vector<std::uint32_t> crcs_, row_hashes_, vector_hashes_;
  mutable std::atomic<std::uint64_t> index_reads_{0}, verified_index_reads_{0};
};

}  // namespace waggle
