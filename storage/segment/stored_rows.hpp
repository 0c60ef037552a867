#pragma once
// Vectors that stay in their file: they are read where somebody asks for them, and are not in this process's memory afterwards.
#include <string>

#include "storage/index/vector_block.hpp"

namespace waggle {

/// The file is opened for each call: a node may have more segments than it may have files open. One that was deleted or replaced meanwhile,
/// or can't be opened, is still mapped, and looked at there. `read` throws std::system_error when the disk fails.
class stored_rows final : public row_reader {
 public:
  /// `mapping` is that of the whole file, and outlives this. `header_at`: where the rows' container begins.
  stored_rows(std::string path, const char* mapping, std::size_t header_at = 0) : path_(std::move(path)), mapping_(mapping), header_at_(header_at) {}
  void read(const vector_block& block, const std::uint32_t* rows, std::size_t count, float* out) const override;

 private:
  std::string path_;
  const char* mapping_;
  std::size_t header_at_;
};

}  // namespace waggle
