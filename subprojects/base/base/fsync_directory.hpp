#pragma once
// Makes the names in a directory durable. Any thread; blocks.
#include <fcntl.h>
#include <unistd.h>

#include <cerrno>

namespace waggle {

/// False with `errno` set if it fails.
inline bool fsync_directory(const char* path) {
  const int fd = ::open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (fd < 0) return false;
  const int error = ::fsync(fd) == 0 ? 0 : errno;
  ::close(fd);
  errno = error;
  return error == 0;
}

}  // namespace waggle
