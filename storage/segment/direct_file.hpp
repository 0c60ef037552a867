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

namespace waggle {

/// Bytes of a file, and where they go.
struct file_range {
  std::uint64_t offset = 0;
  std::span<char> to;
};

class direct_file {
 public:
  /// `fd` is open at `path`, and stays the caller's. Errors: io_error.
  static result<std::unique_ptr<direct_file>> of(int fd, const std::string& path);
  ~direct_file();
  direct_file(const direct_file&) = delete;
  direct_file& operator=(const direct_file&) = delete;

  std::uint64_t size() const { return mapped_.size(); }
  /// The ranges lie within `size`. What is not in the page cache is requested all at once; then
  /// `work_limit::before_waiting` may throw. False: the disk failed, or the file was truncated.
  [[nodiscard]] bool read(std::span<const file_range> ranges) const;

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
