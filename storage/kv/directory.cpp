#include "storage/kv/directory.hpp"

#include <cerrno>

#include "base/fsync_directory.hpp"
#include "storage/kv/rocks_database.hpp"

namespace waggle {

result<void> sync_directory(const std::filesystem::path& path) {
  if (fsync_directory(path.c_str())) return {};
  const int error = errno;
  return to_failure(error, "sync " + path.string());
}

result<void> remove_directory(const std::filesystem::path& path) {
  std::error_code failed;
  // `remove_all` stops at a file that another thread has just removed.
  do std::filesystem::remove_all(path, failed);
  while (failed == std::errc::no_such_file_or_directory);
  if (failed) return to_failure(failed.value(), "remove " + path.string());
  return {};
}

}  // namespace waggle
