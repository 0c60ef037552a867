#pragma once
// The vectors of a container that is being written, for the build of its graph. They are read where they lie in the
// file, so that a large merge needs no second copy in memory. Private to storage/segment. Blocking; any thread.
#include <array>
#include <atomic>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <vector>

#include "storage/index/aligned_array.hpp"
#include "storage/index/vector_block.hpp"
#include "storage/segment/file_io.hpp"
#include "storage/segment/segment_format.hpp"

namespace waggle {

class written_vectors final : private row_reader {
 public:
  /// `file` outlives it, and is not written while rows are read. A plain one is mapped. The rows of an encrypted one
  /// are decrypted as they are needed if they are to stay `on_disk`, else at once.
  static result<std::unique_ptr<written_vectors>> open(durable_file& file, std::uint64_t container_at,
                                                       const section_table& table, const segment_header& header,
                                                       bool on_disk);

  const vector_block& block() const { return block_; }
  std::span<const std::uint64_t> seqs() const { return seqs_; }
  /// If this fails, nothing that was computed from the rows may be used.
  result<void> check() const;

 private:
  explicit written_vectors(const durable_file& file) : file_(file) {}
  result<void> bind_rows(bool on_disk);
  void read(const vector_block& block, const std::uint32_t* rows, std::size_t count, float* out) const override;
  void decrypt(std::size_t first, std::size_t count, float* out) const;
  void read_cached(std::uint32_t row, float* out) const;

  const durable_file& file_;
  std::uint64_t rows_at_ = 0;
  vector_block block_;
  std::vector<std::uint64_t> seqs_;
  std::vector<float> inverse_norms_;
  std::optional<mapped_file> mapping_;
  mutable aligned_array<float> floats_;             ///< of all rows, or of the cache's slots
  mutable std::vector<std::uint32_t> cached_rows_;  ///< by slot
  mutable std::array<std::mutex, 64> slot_locks_;
};

}  // namespace waggle
