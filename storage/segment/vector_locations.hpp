#pragma once
// Where the dense vectors and multivectors of each row lie in a segment file. It reads only headers, seqs, offsets
// and the table of its payload file, and verifies only the first and the last. Immutable; any thread.
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "storage/segment/payload_file.hpp"
#include "storage/segment/segment_format.hpp"

namespace waggle {

class vector_locations {
 public:
  /// Blocks. Errors: not_found, io_error, corrupt_data.
  static result<vector_locations> read(const std::string& path, const shard_key& expected);

  /// Offsets and sizes, in the order of a point record: named vectors by name, then the default one. `row` is
  /// a seq of the segment, or a version in its payload file.
  std::vector<std::pair<std::uint64_t, std::uint64_t>> of(seq_no row) const;

 private:
  struct column {
    std::string name;
    bool is_default = true;
    std::uint64_t begin = 0, dimension = 0;
    std::vector<std::uint64_t> seqs;
    std::vector<std::uint64_t> offsets;  ///< in floats; multivectors only
  };
  std::vector<column> columns_;
  std::vector<updated_row> updated_;
};

}  // namespace waggle
