#include "storage/segment/direct_file.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include "base/work_limit.hpp"
#include "storage/segment/file_io.hpp"

namespace waggle {
namespace {

/// False: not all of it is in the page cache, or the file system cannot tell.
bool read_without_waiting(int fd, const file_range& range) {
  const iovec whole{range.to.data(), range.to.size()};
  return ::preadv2(fd, &whole, 1, static_cast<off_t>(range.offset), RWF_NOWAIT) ==
         static_cast<ssize_t>(range.to.size());
}

bool read_waiting(int fd, file_range range) {
  while (!range.to.empty()) {
    const auto got = ::pread(fd, range.to.data(), range.to.size(), static_cast<off_t>(range.offset));
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) return false;
    range = {range.offset + static_cast<std::uint64_t>(got), range.to.subspan(static_cast<std::size_t>(got))};
  }
  return true;
}

bool read_ranges(int fd, std::span<const file_range> ranges) {
  ::posix_fadvise(fd, 0, 0, POSIX_FADV_RANDOM);
  while (!ranges.empty() && read_without_waiting(fd, ranges.front())) ranges = ranges.subspan(1);
  if (ranges.empty()) return true;
  for (const auto& range : ranges)
    ::posix_fadvise(fd, static_cast<off_t>(range.offset), static_cast<off_t>(range.to.size()), POSIX_FADV_WILLNEED);
  work_limit::before_waiting();
  return std::ranges::all_of(ranges, [fd](const file_range& range) { return read_waiting(fd, range); });
}

}  // namespace

result<std::unique_ptr<direct_file>> direct_file::of(int fd, const std::string& path) {
  struct stat status{};
  if (::fstat(fd, &status) != 0) return io_failure(errno, "open", path);
  const auto size = static_cast<std::size_t>(status.st_size);
  void* base = ::mmap(nullptr, size, PROT_READ, MAP_SHARED, fd, 0);
  if (base == MAP_FAILED) return io_failure(errno, "map", path);
  ::madvise(base, size, MADV_RANDOM);
  return std::unique_ptr<direct_file>(
      new direct_file(path, {static_cast<const char*>(base), size}, status.st_dev, status.st_ino));
}

direct_file::direct_file(std::string path, std::string_view mapped, dev_t device, ino_t inode)
    : path_(std::move(path)),
      mapped_(mapped),
      device_(device),
      inode_(inode),
      guard_(std::make_unique<mapping_guard>(mapped, -1)) {}

direct_file::~direct_file() {
  guard_.reset();
  ::munmap(const_cast<char*>(mapped_.data()), mapped_.size());
}

bool direct_file::is_same_file(int fd) const {
  // The mapping keeps the inode, so no other file can have its number.
  struct stat status{};
  return ::fstat(fd, &status) == 0 && status.st_dev == device_ && status.st_ino == inode_;
}

void direct_file::request(std::span<const file_extent> extents) const {
  const int fd = ::open(path_.c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0) return;
  for (const auto& one : extents)
    ::posix_fadvise(fd, static_cast<off_t>(one.offset), static_cast<off_t>(one.size), POSIX_FADV_WILLNEED);
  ::close(fd);
}

bool direct_file::read(std::span<const file_range> ranges) const {
  if (int fd = ::open(path_.c_str(), O_RDONLY | O_CLOEXEC); fd >= 0) {
    const auto close = [](const int* open) { ::close(*open); };
    const std::unique_ptr<const int, decltype(close)> closer(&fd, close);
    if (is_same_file(fd)) return read_ranges(fd, ranges);
  }
  work_limit::before_waiting();
  for (const auto& range : ranges) std::memcpy(range.to.data(), mapped_.data() + range.offset, range.to.size());
  return !guard_->damaged();
}

}  // namespace waggle
