#include "storage/seal/key_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "base/crypto.hpp"
#include "base/fsync_directory.hpp"

namespace waggle::key_file {
namespace {
constexpr std::string_view first_line = "waggle data key 1\n";
constexpr std::size_t bytes_max = 4096, wrappings_max = 4;

struct descriptor {
  explicit descriptor(int opened) : fd(opened) {}
  ~descriptor() {
    if (fd >= 0) ::close(fd);
  }
  descriptor(const descriptor&) = delete;
  descriptor& operator=(const descriptor&) = delete;
  int fd;
};

failure failed(const std::filesystem::path& file) {
  const int error = errno;
  return unusable(error == ENOSPC || error == EDQUOT ? ec::storage_full : error == ENOENT ? ec::not_found : ec::io_error, file, std::strerror(error));
}

bool write_all(int fd, std::string_view text) {
  while (!text.empty()) {
    const auto n = ::write(fd, text.data(), text.size());
    if (n < 0 && errno != EINTR) return false;
    if (n > 0) text.remove_prefix(static_cast<std::size_t>(n));
  }
  return true;
}

result<void> sync_directory(const std::filesystem::path& directory) {
  return fsync_directory(directory.c_str()) ? result<void>() : failed(directory);
}

std::filesystem::path beside(std::filesystem::path file) { return file += ".new"; }
}  // namespace

failure unusable(ec code, const std::filesystem::path& file, std::string_view why) {
  failure f(code);
  f.log_text = file.string() + ": " + std::string(why);
  return f;
}

std::string encode(const std::vector<wrapping>& all) {
  std::string text(first_line);
  for (const auto& w : all) text.append(w.key_id).append(" ").append(base64url_encode(w.sealed)).append("\n");
  return text;
}

std::optional<std::vector<wrapping>> decode(std::string_view text) {
  std::vector<wrapping> all;
  if (!text.starts_with(first_line)) return std::nullopt;
  text.remove_prefix(first_line.size());
  while (!text.empty()) {
    const auto end = text.find('\n'), space = text.find(' ');
    if (end == text.npos || space >= end || all.size() == wrappings_max) return std::nullopt;
    auto sealed = base64url_decode(text.substr(space + 1, end - space - 1));
    if (!sealed) return std::nullopt;
    all.push_back({std::string(text.substr(0, space)), std::move(*sealed)});
    text.remove_prefix(end + 1);
  }
  if (all.empty()) return std::nullopt;
  return all;
}

result<std::string> read(const std::filesystem::path& file) {
  const descriptor d(::open(file.c_str(), O_RDONLY | O_CLOEXEC));
  if (d.fd < 0) return failed(file);
  std::string text(bytes_max, '\0');
  std::size_t have = 0;
  while (have < text.size()) {
    const auto n = ::read(d.fd, text.data() + have, text.size() - have);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return failed(file);
    if (n == 0) break;
    have += static_cast<std::size_t>(n);
  }
  if (have == bytes_max) return unusable(ec::corrupt_data, file, "is too large for a key");
  text.resize(have);
  return text;
}

result<void> replace(const std::vector<std::pair<std::filesystem::path, std::string>>& files) {
  if (files.empty()) return {};
  const descriptor disk(::open(files.front().first.parent_path().c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (disk.fd < 0) return failed(files.front().first.parent_path());
  for (const auto& [file, text] : files) {
    const descriptor d(::open(beside(file).c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600));
    if (d.fd < 0 || !write_all(d.fd, text)) return failed(beside(file));
  }
  if (::syncfs(disk.fd) != 0) return failed(files.front().first);
  for (const auto& [file, text] : files)
    if (::rename(beside(file).c_str(), file.c_str()) != 0) return failed(file);
  return ::syncfs(disk.fd) == 0 ? result<void>() : failed(files.front().first);
}

result<void> create(const std::filesystem::path& file, std::string_view text) {
  auto fresh = file;
  fresh += "." + random_alphanumeric(12);  // two that begin at once have one each
  {
    const descriptor d(::open(fresh.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
    if (d.fd < 0) return failed(fresh);
    if (!write_all(d.fd, text) || ::fsync(d.fd) != 0) {
      const auto why = failed(fresh);
      ::unlink(fresh.c_str());
      return why;
    }
  }
  // A link, unlike a new name, never takes the place of a file that is there.
  const bool linked = ::link(fresh.c_str(), file.c_str()) == 0;
  const auto why = linked ? failure() : errno == EEXIST ? unusable(ec::conflict, file, "is there") : failed(file);
  ::unlink(fresh.c_str());
  if (!linked) return why;
  if (auto synced = sync_directory(file.parent_path()); !synced) return synced;
  // The directory may be as new as the file.
  return sync_directory(file.parent_path().parent_path());
}

result<void> destroy(const std::filesystem::path& file) {
  // A change that broke off may have left a second one.
  for (const auto& path : {beside(file), file}) {
    const descriptor d(::open(path.c_str(), O_WRONLY | O_CLOEXEC | O_NOFOLLOW));
    if (d.fd < 0 && errno == ENOENT) continue;
    struct stat about {};
    if (d.fd < 0 || ::fstat(d.fd, &about) != 0) return failed(path);
    const auto size = std::min(static_cast<std::size_t>(about.st_size), bytes_max);
    if (!write_all(d.fd, random_bytes(size)) || ::fsync(d.fd) != 0) return failed(path);
    if (::unlink(path.c_str()) != 0 && errno != ENOENT) return failed(path);
    if (auto synced = sync_directory(path.parent_path()); !synced) return synced;
  }
  return {};
}

}  // namespace waggle::key_file
