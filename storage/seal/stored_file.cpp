#include "storage/seal/stored_file.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <vector>

#include "base/crypto.hpp"
#include "storage/seal/guard.hpp"
#include "storage/seal/portable_file.hpp"

namespace waggle::stored_file {
namespace {
constexpr std::string_view magic{"WGLFILE1", 8};
constexpr std::size_t nonce_at = magic.size(), key_at = nonce_at + position_cipher::nonce_size;
constexpr std::size_t sealed_key_bytes = 12 + secret_key::size + 16;  // nonce, key, tag
static_assert(key_at + sealed_key_bytes <= head_bytes);

std::string wrapping_key_of(const secret_key& node) {
  const auto key = node.derive("keys of stored files");
  return std::string(key.bytes());
}

failure failed(const std::filesystem::path& file) {
  failure f(errno == ENOSPC || errno == EDQUOT ? ec::storage_full : ec::io_error);
  f.log_text = file.string() + ": " + std::strerror(errno);
  return f;
}

struct descriptor {
  explicit descriptor(int opened) : fd(opened) {}
  ~descriptor() {
    if (fd >= 0) ::close(fd);
  }
  descriptor(const descriptor&) = delete;
  descriptor& operator=(const descriptor&) = delete;
  int fd;
};

/// What is there of so many bytes; less at the end only.
result<std::string> read_at(int fd, std::uint64_t offset, std::size_t size, const std::filesystem::path& file) {
  std::string bytes(size, '\0');
  std::size_t have = 0;
  while (have < size) {
    const auto n = ::pread(fd, bytes.data() + have, size - have, static_cast<off_t>(offset + have));
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return failed(file);
    if (n == 0) break;
    have += static_cast<std::size_t>(n);
  }
  bytes.resize(have);
  return bytes;
}

bool write_all(int fd, std::string_view text) {
  while (!text.empty()) {
    const auto n = ::write(fd, text.data(), text.size());
    if (n < 0 && errno != EINTR) return false;
    if (n > 0) text.remove_prefix(static_cast<std::size_t>(n));
  }
  return true;
}

result<std::optional<position_cipher>> look_at_portable(const std::filesystem::path& file, std::string_view first) {
  const auto guard = guard_of(file);
  if (!guard || !guard->portable) return portable_file::wrong_key(first, "");
  auto keys = guard->keys->of_backups();
  if (!keys.all().contains(portable_file::key_id(first))) keys.follow_links_near(file);
  const auto cipher = portable_file::open(keys, first);
  if (!cipher) return cipher.error();
  return std::optional(*cipher);
}
}  // namespace

result<std::optional<fresh>> begin(const std::filesystem::path& file) {
  const auto guard = guard_of(file);
  if (!guard) return std::optional<fresh>();
  if (guard->portable) return std::optional(portable_file::begin(guard->keys->of_backups()));
  const auto node = guard->keys->key_of(guard->owner);
  if (!node) return node.error();
  const auto key = secret_key::random();
  auto wrapping = wrapping_key_of(*node);
  const auto nonce = random_bytes(position_cipher::nonce_size);
  std::string head(magic);
  head += nonce;
  head += seal(wrapping, key.bytes(), magic);
  head.resize(head_bytes, '\0');
  wipe(wrapping);
  return std::optional(fresh{std::move(head), position_cipher(key, nonce)});
}

result<std::optional<position_cipher>> look(const std::filesystem::path& file, std::string_view first) {
  if (portable_file::is_encrypted(first)) return look_at_portable(file, first);
  const auto guard = first.size() == head_bytes && first.starts_with(magic) ? guard_of(file) : std::nullopt;
  if (!guard) return std::optional<position_cipher>();
  const auto node = guard->keys->key_of(guard->owner);
  if (!node) return node.error();
  auto wrapping = wrapping_key_of(*node);
  auto opened = unseal(wrapping, first.substr(key_at, sealed_key_bytes), magic);
  wipe(wrapping);
  if (!opened || opened->size() != secret_key::size) {
    failure f(ec::corrupt_data);
    f.log_text = file.string() + ": its key is damaged, or was destroyed";
    return f;
  }
  const secret_key key(*opened);
  wipe(*opened);
  return std::optional(position_cipher(key, first.substr(nonce_at, position_cipher::nonce_size)));
}

void destroy_key(const std::filesystem::path& file) {
  const descriptor d(::open(file.c_str(), O_RDWR | O_CLOEXEC | O_NOFOLLOW));
  if (d.fd < 0) return;
  const auto first = read_at(d.fd, 0, head_bytes, file);
  if (!first || !(first->starts_with(magic) || portable_file::is_encrypted(*first))) return;
  const auto noise = random_bytes(head_bytes);
  if (::pwrite(d.fd, noise.data(), noise.size(), 0) > 0) static_cast<void>(::fdatasync(d.fd));
}

result<bool> encrypt(const std::filesystem::path& file) {
  constexpr std::size_t step_bytes = 1u << 20;
  const descriptor in(::open(file.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW));
  if (in.fd < 0) return failed(file);
  const auto first = read_at(in.fd, 0, head_bytes, file);
  if (!first) return first.error();
  if (first->size() == head_bytes && first->starts_with(magic)) return false;
  if (const auto guard = guard_of(file); guard && guard->portable) return false;
  const auto to = begin(file);
  if (!to) return to.error();
  if (!*to) return false;
  auto beside = file;
  beside += ".part";
  const descriptor out(::open(beside.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (out.fd < 0 || !write_all(out.fd, (*to)->head)) return failed(beside);
  for (std::uint64_t at = 0;;) {
    auto piece = read_at(in.fd, at, step_bytes, file);
    if (!piece) return piece.error();
    if (piece->empty()) break;
    if (!(*to)->cipher.apply(at, piece->data(), piece->size())) return failure(ec::internal_error);
    if (!write_all(out.fd, *piece)) return failed(beside);
    at += piece->size();
  }
  if (::fsync(out.fd) != 0 || ::rename(beside.c_str(), file.c_str()) != 0) return failed(beside);
  return true;
}

}  // namespace waggle::stored_file
