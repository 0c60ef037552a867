#pragma once
// A copy of a stream on disk, for formats that cannot be read from front to back. The file goes with its owner.
#include <memory>
#include <string>
#include <utility>

#include "tools/wagglectl/import/byte_source.hpp"

namespace waggle::ctl {

class temporary_file {
 public:
  /// Reads `source` to its end. The file is in $TMPDIR, and only this user can read it.
  static result<std::unique_ptr<temporary_file>> copy_of(byte_source& source);
  ~temporary_file();
  temporary_file(const temporary_file&) = delete;
  temporary_file& operator=(const temporary_file&) = delete;
  const std::string& path() const { return path_; }

 private:
  explicit temporary_file(std::string path) : path_(std::move(path)) {}
  std::string path_;
};

}  // namespace waggle::ctl
