#pragma once
// Newer versions of a segment's rows that differ only in their payloads, in a file beside it (ADR 0143,
// docs/internals/formats/payload-file.md). It is a cache of the store. Blocking; const calls: any thread.
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/function_ref.hpp"
#include "storage/segment/file_io.hpp"
#include "storage/segment/row_source.hpp"
#include "storage/segment/segment_format.hpp"
#include "storage/segment/segment_verify.hpp"

namespace waggle {

struct updated_row {
  seq_no version;
  seq_no former;  ///< the row's seq in the segment
  std::uint64_t offset = 0;
  std::uint32_t size = 0, checksum = 0;  ///< of its payload
  std::uint32_t row = 0;                 ///< its number; only in an open file
};

/// Of a name or a path.
std::string payload_file_of(const std::string& segment_file);
/// By ascending version; none if the segment has no sound payload file. Reads no payload.
std::vector<updated_row> read_updated_rows(const std::string& segment_path);
/// Unverified; 0 without a payload file.
seq_no last_updated_version(const std::string& segment_path);

class payload_file_writer {
 public:
  explicit payload_file_writer(const segment& of);
  /// By ascending version, and each row once.
  void add(seq_no version, seq_no former, std::string_view payload);
  /// Replaces the segment's payload file. Errors: storage_full, io_error.
  result<void> commit();

 private:
  durable_file file_;
  std::uint32_t identity_;
  std::string table_;
  seq_no last_;
};

class payload_file {
 public:
  /// Verifies all of it, and keeps the rows whose versions `wanted` accepts. Errors: not_found, io_error, corrupt_data.
  static result<std::shared_ptr<const payload_file>> open(const segment& of, const shard_key& shard,
                                                          function_ref<bool(seq_no)> wanted);

  std::span<const updated_row> rows() const { return rows_; }
  std::span<const updated_row> rows_in(seq_range versions) const;
  /// These return null for a row or version that it does not have.
  const updated_row* at(std::size_t row) const { return places_[row] == 0 ? nullptr : &rows_[places_[row] - 1]; }
  const updated_row* find(seq_no version) const;
  /// Followed by `segment_payload_padding` readable bytes.
  std::string_view payload(const updated_row& of) const { return mapping_.bytes().substr(of.offset, of.size); }

  /// Gives a result its version and its verified payload. Damage is marked.
  void lay_over(std::size_t row, row_fields& fields) const;
  /// CORRUPT_DATA marks it as damaged.
  result<void> verify(const read_pacer& pace) const;
  const mapped_file& mapping() const { return mapping_; }
  std::uint64_t heap_bytes() const;

 private:
  explicit payload_file(mapped_file mapping) : mapping_(std::move(mapping)) {}

  mapped_file mapping_;
  std::vector<updated_row> rows_;
  std::vector<std::uint32_t> places_;  ///< for each row of the segment: 0, or 1 more than its index in `rows_`
};

}  // namespace waggle
