#pragma once
// The beginning of an offloaded object: its segment files, and the keys that their rows do not give
// (docs/internals/formats/offload.md). Pure; any thread.
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "storage/segment/row_source.hpp"
#include "storage/segment/segment_file.hpp"
#include "storage/shard/shard_config.hpp"

namespace waggle {

struct object_index {
  struct file {
    segment_ref ref;
    std::uint64_t bytes = 0;
    std::vector<file_extent> opening = {};  ///< what paging it reads first; none if it cannot be paged
  };
  struct shard {
    /// The record of a row's point, as the store had it.
    std::string point_record(const row_fields& row, datatype stored_as) const;

    seq_no last_seq;
    std::vector<file> files;
    std::vector<seq_no> unused_rows;  ///< of the files, ascending: deleted, or among `keys`
    std::map<seq_no, std::int64_t> expiry_ms;
    std::map<std::string, std::string, std::less<>> keys;  ///< from the kind on
  };

  std::uint64_t file_bytes() const;
  std::uint64_t last_seqs() const;
  bool can_be_paged() const;

  metric measure = metric::cosine;
  std::uint32_t dimension = 0;
  datatype stored_as = datatype::float32;
  std::uint64_t checksum = 0;  ///< the sum of `checksum_of` over all offloaded keys
  std::vector<shard> shards;
};

/// `key` is whole; its tenant and collection do not count.
std::uint64_t checksum_of(std::string_view key, std::string_view value);

std::string encode_object_index(const object_index& index);
/// CORRUPT_DATA.
result<object_index> decode_object_index(std::string_view bytes);

}  // namespace waggle
