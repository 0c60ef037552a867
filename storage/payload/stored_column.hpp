#pragma once
// A declared payload index as the trailer of a paged segment stores it, so that a load need not read the payloads
// (docs/internals/formats/segment.md). Blocking; any thread.
#include <atomic>
#include <span>
#include <string>
#include <vector>

#include "base/codec.hpp"
#include "storage/payload/declared_index.hpp"
#include "storage/payload/value_column.hpp"

namespace waggle {

/// A tokenizer whose tokens change needs another name.
std::string stored_name_of(const tokenizer& words);

struct stored_column {
  payload_path path;
  std::string tokenizer_name;
  std::string values;  ///< for `value_collector::restore`

  bool is_of(const payload_path& key, const tokenizer& words) const;
};

/// For the columns of a sealed segment: as much as its payloads take on disk, and room for a few keys with a value of
/// their own in each row.
inline std::size_t column_bytes_allowed(std::size_t payload_bytes, std::size_t rows) {
  return payload_bytes + 128 * rows;
}

/// Reads all payloads once for each index. Leaves out those that take more than `bytes_max`, or are cancelled.
void write_stored_columns(byte_writer& out, std::span<const declared_index> indexes, std::uint32_t rows,
                          const payload_of_row& payload, std::size_t bytes_max, const std::atomic<bool>& cancel);
/// `in` fails if they are malformed.
std::vector<stored_column> read_stored_columns(byte_reader& in);

}  // namespace waggle
