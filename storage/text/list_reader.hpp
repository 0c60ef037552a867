#pragma once
// Reads posting lists that stay on disk. Damaged bytes read as zeros, and the reader's owner notes the damage. It may
// wait for the disk, within this thread's `work_limit`. Any thread.
#include <string>
#include <string_view>

namespace waggle {

class list_reader {
 public:
  /// `unread` only says where the bytes are.
  virtual std::string copy_of(std::string_view unread) const = 0;

 protected:
  ~list_reader() = default;
};

}  // namespace waggle
