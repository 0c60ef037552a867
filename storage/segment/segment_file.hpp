#pragma once
// A segment file, opened as far as its containers: mapped and verified as a whole, paged, or cold. Blocking; any
// thread.
#include <memory>
#include <string>
#include <vector>

#include "storage/segment/byte_source.hpp"
#include "storage/segment/file_io.hpp"
#include "storage/segment/segment_format.hpp"

namespace waggle {

class block_cache;
class byte_source;
class paged_sections;
struct index_file;

struct segment_file {
  std::shared_ptr<const mapped_file> mapping;
  std::vector<segment_layout> containers;       ///< at least one
  std::shared_ptr<const paged_sections> paged;  ///< null: every section can be read in place
  std::string stored_indexes;                   ///< of a paged file
  std::uint32_t identity = 0;  ///< a checksum of its containers' headers, which have those of all sections
  std::shared_ptr<const index_file> saved = nullptr;  ///< null if it has none; not read for a file with stored indexes
};

/// With `blocks`, a file that has a trailer is paged: only its resident sections and its trailer are read and verified,
/// unless the cache suspects it. Errors: not_found, io_error, corrupt_data.
result<segment_file> open_segment_file(const std::string& path, const std::shared_ptr<block_cache>& blocks);

/// The same for a file with a trailer that is not on this disk. `name` is for the log.
result<segment_file> open_segment_file(const std::shared_ptr<const byte_source>& source, const std::string& name,
                                       const std::shared_ptr<block_cache>& blocks);

/// Pages a file by its index file instead of a trailer, and so without codes (ADR 0141). Errors: not_found, also for
/// the index file; io_error; corrupt_data.
result<segment_file> open_cold_segment_file(const std::string& path, const std::shared_ptr<block_cache>& blocks);

/// Of what `encode_segment` has made. Errors: corrupt_data.
result<segment_file> open_packed_segment_file(std::string_view bytes);

/// What opening it as a paged segment reads, ascending; none if it has no trailer.
result<std::vector<file_extent>> extents_read_by_opening(const file_reader& file);

/// False also if it cannot be read.
bool can_be_paged(const std::string& path);

}  // namespace waggle
