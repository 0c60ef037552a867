#pragma once
// Where the blocks of a paged segment come from: a file, or an object in a bucket. Any thread.
#include <cstdint>
#include <span>

namespace waggle {

struct file_extent {
  std::uint64_t offset = 0, size = 0;
};

/// Bytes of a file, and where they go.
struct file_range {
  std::uint64_t offset = 0;
  std::span<char> to;
};

class byte_source {
 public:
  virtual ~byte_source() = default;
  virtual std::uint64_t size() const = 0;
  /// The ranges lie within `size`. Calls `work_limit::before_waiting` before it waits. False: the bytes are lost.
  /// Throws `work_refused` if they are only out of reach.
  [[nodiscard]] virtual bool read(std::span<const file_range> ranges) const = 0;
  /// A hint that these are read next. It does not wait.
  virtual void request(std::span<const file_extent> /*extents*/) const {}
};

}  // namespace waggle
