#include "storage/segment/stored_rows.hpp"

#include <fcntl.h>
#include <sys/uio.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <system_error>

#include "base/mapping_guard.hpp"
#include "storage/segment/segment_format.hpp"

namespace waggle {
namespace {

/// A file that is open as long as this lives; or -1.
class open_file {
 public:
  explicit open_file(const std::string& path) : fd_(::open(path.c_str(), O_RDONLY | O_CLOEXEC)) {}
  ~open_file() {
    if (fd_ >= 0) ::close(fd_);
  }
  open_file(const open_file&) = delete;
  int get() const { return fd_; }

 private:
  int fd_;
};

/// False: not all of it is in the page cache, or that can't be told.
bool read_cached(int fd, char* to, std::size_t size, off_t offset) {
  const iovec whole{to, size};
  return ::preadv2(fd, &whole, 1, offset, RWF_NOWAIT) == static_cast<ssize_t>(size);
}

/// Waits for the disk. What it can't give is not looked for in the mapping: there it would read as zeros.
void read_all(int fd, char* to, std::size_t size, off_t offset) {
  while (size > 0) {
    const auto n = ::pread(fd, to, size, offset);
    if (n < 0 && errno == EINTR) continue;
    if (n <= 0) throw std::system_error(n < 0 ? errno : EIO, std::generic_category(), "read vectors of a segment");
    to += n;
    size -= static_cast<std::size_t>(n);
    offset += n;
  }
}

/// A name may be given again, after a shard was replaced by a copy. The header holds the checksums of all that follows.
bool is_mapped(int fd, const char* mapping, std::size_t header_at) {
  char header[segment_header_bytes];
  read_all(fd, header, sizeof header, 0);
  if (std::memcmp(header, mapping, sizeof header) != 0) return false;
  return header_at == 0 || (::pread(fd, header, sizeof header, static_cast<off_t>(header_at)) == static_cast<ssize_t>(sizeof header) &&
                            std::memcmp(header, mapping + header_at, sizeof header) == 0);
}

}  // namespace

void stored_rows::read(const vector_block& block, const std::uint32_t* rows, std::size_t count, float* out) const try {
  const open_file file(path_);
  const bool readable = file.get() >= 0 && is_mapped(file.get(), mapping_, header_at_);
  // Rows that lie together are read together.
  const std::size_t parts = rows ? count : 1, floats = (rows ? 1 : count) * block.dimension, bytes = floats * sizeof(float);
  const auto data_of = [&](std::size_t i) { return reinterpret_cast<const char*>(block.row(rows ? rows[i] : 0)); };
  bool cached = true;
  for (std::size_t i = 0; i < parts; ++i, out += floats) {
    auto* to = reinterpret_cast<char*>(out);
    const off_t offset = data_of(i) - mapping_;
    if (!readable) {
      std::memcpy(to, data_of(i), bytes);
      continue;
    }
    if (cached && read_cached(file.get(), to, bytes, offset)) continue;
    // The disk is asked for all that is left, and then waited for.
    for (std::size_t j = i; cached && j < parts; ++j) ::posix_fadvise(file.get(), data_of(j) - mapping_, static_cast<off_t>(bytes), POSIX_FADV_WILLNEED);
    cached = false;
    read_all(file.get(), to, bytes, offset);
  }
} catch (const std::system_error&) {
  mapping_guard::mark_address_damaged(mapping_);
  throw;
}

}  // namespace waggle
