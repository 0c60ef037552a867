#pragma once
// Reads a file's bytes as they lie on disk, without the kernel's read-ahead. It holds no descriptor between calls,
// because a node may have more segments than it may have files open. A mapping keeps the bytes readable after the file
// has been deleted or replaced. Any thread.
#include <sys/types.h>

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "base/mapping_guard.hpp"
#include "storage/segment/byte_source.hpp"

namespace waggle {

class direct_file final : public byte_source {
 public:
  /// `fd` is open at `path`, and stays the caller's. Errors: io_error.
  static result<std::unique_ptr<direct_file>> of(int fd, const std::string& path);
  ~direct_file() override;
  direct_file(const direct_file&) = delete;
  direct_file& operator=(const direct_file&) = delete;

  std::uint64_t size() const override { return mapped_.size(); }
  /// What is not in the page cache is requested all at once. False: the disk failed, or the file was truncated.
  [[nodiscard]] bool read(std::span<const file_range> ranges) const override;
  void request(std::span<const file_extent> extents) const override;

 private:
  direct_file(std::string path, std::string_view mapped, dev_t device, ino_t inode);
  bool is_same_file(int fd) const;

  const std::string path_;
  const std::string_view mapped_;
  const dev_t device_;
  const ino_t inode_;
  std::unique_ptr<mapping_guard> guard_;
};

}  // namespace waggle
