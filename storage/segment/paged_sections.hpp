#pragma once
// The sections of a paged segment (ADR 0122). Vectors, payloads, postings and the unpacked links stay on disk: views of
// them have the right size, but only say where the bytes are, and this class reads them. Damage marks the mapping and
// reads as zeros (ADR 0091). Reads may wait for the disk. Shared by the containers of one file; any thread.
#include <memory>
#include <span>
#include <vector>

#include "storage/index/aligned_array.hpp"
#include "storage/index/graph_view.hpp"
#include "storage/index/vector_block.hpp"
#include "storage/segment/block_reader.hpp"
#include "storage/segment/row_source.hpp"
#include "storage/text/list_reader.hpp"

namespace waggle {

class paged_sections final : public row_reader, public list_reader, public link_reader {
 public:
  /// `resident`: the bytes of the other sections, unless those are read in place.
  paged_sections(std::shared_ptr<const mapped_file> mapping, std::unique_ptr<block_reader> blocks,
                 std::vector<aligned_array<char>> resident);

  void read(const vector_block& block, const std::uint32_t* rows, std::size_t count, float* out) const override;
  void request(const vector_block& block, std::span<const std::uint32_t> rows) const override;
  void read_links(std::span<const std::uint32_t> unread, std::uint32_t* out) const override;
  std::string copy_of(std::string_view unread) const override;
  /// `unread` itself if it is resident, else its copy in `buffer`.
  std::span<const float> read_floats(std::span<const float> unread, std::vector<float>& buffer) const;
  /// The copy in `buffer`, with the padding that a payload has.
  std::string_view read_padded(std::string_view unread, std::string& buffer) const;

  /// Brings these into the cache with one wait, as far as they are small.
  void prefetch(std::span<const std::string_view> unread) const;
  /// Asks the disk for the same, and does not wait.
  void request(std::span<const std::string_view> unread) const;

  // These put copies into `row.storage`, which is charged to the memory budget while it lives.
  void read_payload(row_fields& row) const;
  void read_vectors(row_fields& row) const;

  memory_budget& budget() const { return blocks_->cache().budget(); }
  /// Of memory, without the cached blocks.
  std::uint64_t bytes() const;

 private:
  bool is_on_disk(const void* address) const;
  std::uint64_t offset_of(const void* address) const;
  file_range range_of(const void* address, void* to, std::size_t bytes) const;
  void read_ranges(std::span<const file_range> ranges) const;

  const std::shared_ptr<const mapped_file> mapping_;
  const std::unique_ptr<block_reader> blocks_;
  const std::vector<aligned_array<char>> resident_;
};

}  // namespace waggle
