#pragma once
// Reads any bytes of a segment file through the block cache. A block is verified when it comes from the disk: by its
// checksum, or by its GCM tag if the file is encrypted. Owned by a paged segment; any thread.
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "storage/seal/sealed_file.hpp"
#include "storage/segment/block_cache.hpp"
#include "storage/segment/byte_source.hpp"
#include "storage/segment/file_io.hpp"

namespace waggle {

class block_reader {
 public:
  /// `checksums` cover the file's first `covered_bytes`, which are all that may be read. Errors: io_error.
  static result<std::unique_ptr<block_reader>> of(const file_reader& file, std::vector<std::uint32_t> checksums,
                                                  std::uint64_t covered_bytes, const tenant_id& owner,
                                                  std::shared_ptr<block_cache> cache);
  /// The same for bytes that are not encrypted.
  static std::unique_ptr<block_reader> of(std::shared_ptr<const byte_source> source,
                                          std::vector<std::uint32_t> checksums, std::uint64_t covered_bytes,
                                          const tenant_id& owner, std::shared_ptr<block_cache> cache);
  ~block_reader();
  block_reader(const block_reader&) = delete;
  block_reader& operator=(const block_reader&) = delete;

  /// May wait for the disk, as `byte_source::read` does. False: a block is damaged, and the ranges hold zeros.
  [[nodiscard]] bool read(std::span<const file_range> ranges) const;
  /// Asks the disk for those of their blocks that are not cached, and does not wait.
  void request(std::span<const file_extent> extents) const;

  block_cache& cache() const { return *cache_; }
  /// Of memory, without the cached blocks.
  std::size_t bytes() const { return checksums_.size() * sizeof(std::uint32_t); }

 private:
  /// A part of one block that the cache does not have.
  struct miss {
    std::uint64_t block = 0;
    std::size_t offset = 0;
    std::span<char> to;
  };
  /// Blocks that follow each other, and their bytes on disk.
  struct block_run {
    std::uint64_t first = 0, end = 0;
    std::span<char> stored;
  };

  block_reader(std::shared_ptr<const byte_source> file, const tenant_id& owner, std::shared_ptr<block_cache> cache);
  std::vector<miss> copy_cached(std::span<const file_range> ranges) const;
  void extend_sequential(std::vector<block_run>& runs) const;
  bool fetch(std::vector<miss>& misses) const;
  bool unpack(const block_run& run, std::span<const miss>& misses) const;
  std::uint64_t offset_on_disk(std::uint64_t block) const;
  std::uint64_t blocks() const { return (text_bytes_ + block_bytes_ - 1) / block_bytes_; }

  const std::shared_ptr<const byte_source> file_;
  const std::shared_ptr<block_cache> cache_;
  const block_cache::file cached_as_;
  std::uint64_t text_bytes_ = 0;
  std::size_t block_bytes_ = 0, head_bytes_ = 0, tag_bytes_ = 0;
  std::optional<piece_cipher> cipher_;
  std::vector<std::uint32_t> checksums_;  ///< none beside a cipher
};

}  // namespace waggle
