#include "storage/segment/file_io.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <utility>

#include "storage/index/aligned_array.hpp"
#include "storage/seal/guard.hpp"
#include "storage/seal/sealed_file.hpp"
#include "storage/segment/segment_format.hpp"

namespace waggle {
namespace {

/// 0, or the errno of the write that failed. Retries what a signal or the kernel cut short.
int write_all(int fd, std::string_view bytes, std::int64_t offset) {
  while (!bytes.empty()) {
    const auto n = ::pwrite(fd, bytes.data(), bytes.size(), offset);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return errno;
    if (n == 0) return ENOSPC;
    bytes.remove_prefix(static_cast<std::size_t>(n));
    offset += n;
  }
  return 0;
}

int sync_directory_of(const std::string& path) {
  const auto slash = path.find_last_of('/');
  const std::string directory = slash == path.npos ? "." : slash == 0 ? "/" : path.substr(0, slash);
  const int fd = ::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (fd < 0) return errno;
  const int error = ::fsync(fd) == 0 ? 0 : errno;
  ::close(fd);
  return error;
}

/// A file that will be encrypted grows in memory: what was not sealed never reaches the disk. This is how its path begins.
constexpr std::string_view in_memory = "/proc/self/fd/";

/// Pages of this process's own; null when there is no room for them.
void* own_pages(std::size_t size) {
  void* base = ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  return base == MAP_FAILED ? nullptr : base;
}

/// 0, or the errno of the read that failed; a file that ends too early is EIO.
int read_all(int fd, char* to, std::size_t size, std::uint64_t offset) {
  while (size > 0) {
    const auto n = ::pread(fd, to, size, static_cast<off_t>(offset));
    if (n < 0 && errno == EINTR) continue;
    if (n <= 0) return n < 0 ? errno : EIO;
    to += n;
    size -= static_cast<std::size_t>(n);
    offset += static_cast<std::uint64_t>(n);
  }
  return 0;
}

/// Writes `text` under the key of the owner of `path`, durably, to `to`.
result<void> write_sealed(const std::string& path, const std::string& to, std::string_view text) {
  const auto guard = guard_of(path);
  const auto key = guard ? guard->keys->key_of(guard->owner) : result<secret_key>(failure(ec::internal_error));
  if (!key) return key.error();
  const auto& as = says_it_has_trailer(text) ? sealed_file::in_pages : sealed_file::in_large_pieces;
  const auto head = sealed_file::new_head(as);
  const auto cipher = sealed_file::cipher_of(*key, head, as);
  const int fd = ::open(to.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0640);
  if (fd < 0) return io_failure(errno, "create", to);
  int error = write_all(fd, head, 0);
  auto offset = static_cast<std::int64_t>(head.size());
  std::string sealed;
  const auto pieces = sealed_file::pieces_of(text.size(), as);
  for (std::uint64_t n = 0; n < pieces && !error; ++n) {
    const auto piece = text.substr(n * as.piece_bytes, as.piece_bytes);
    const auto at = sealed.size();
    sealed.resize(at + piece.size() + piece_cipher::tag_size);
    if (!cipher->seal(n, n + 1 == pieces, piece, sealed.data() + at)) error = EIO;
    if (error || (sealed.size() < sealed_file::piece_bytes && n + 1 < pieces)) continue;
    error = write_all(fd, sealed, offset);
    offset += static_cast<std::int64_t>(sealed.size());
    sealed.clear();
  }
  if (!error && ::fsync(fd) != 0) error = errno;
  ::close(fd);
  if (!error) return {};
  ::unlink(to.c_str());
  return io_failure(error, "write", to);
}
}  // namespace

failure io_failure(int error, std::string_view act, const std::string& path) {
  const bool full = error == ENOSPC || error == EDQUOT || error == EFBIG;
  failure f(full ? ec::storage_full : error == ENOENT ? ec::not_found : ec::io_error);
  f.log_text.append(act).append(" ").append(path).append(": ").append(std::strerror(error));
  return f;
}

durable_file::durable_file(std::string path) : path_(std::move(path)), temp_path_(path_ + ".tmp") {
  const bool sealed = guard_of(path_).has_value();
  fd_ = sealed ? ::memfd_create("segment", MFD_CLOEXEC) : ::open(temp_path_.c_str(), O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0640);
  if (fd_ < 0)
    fail(errno, "create");
  else if (sealed)
    temp_path_ = std::string(in_memory) + std::to_string(fd_);
}

durable_file::~durable_file() {
  if (fd_ < 0) return;
  ::close(fd_);
  if (!committed_ && !temp_path_.starts_with(in_memory)) ::unlink(temp_path_.c_str());
}

void durable_file::fail(int error, std::string_view act) {
  if (failed_) return;
  failed_ = true;
  error_ = io_failure(error, act, temp_path_);
}

void durable_file::write(std::string_view bytes) {
  if (failed_) return;
  if (const int error = write_all(fd_, bytes, static_cast<std::int64_t>(written_))) return fail(error, "write");
  written_ += bytes.size();
}

void durable_file::drain() {
  write(buffer_);
  buffer_.clear();
}

void durable_file::append(std::string_view bytes) {
  while (!failed_ && !bytes.empty()) {
    // A file is written in whole huge pages, each at its own place: where the kernel can, it then keeps and maps it in those, and a search waits less for addresses.
    const auto piece = bytes.substr(0, huge_page_bytes - size() % huge_page_bytes);
    buffer_.append(piece);
    bytes.remove_prefix(piece.size());
    if (size() % huge_page_bytes == 0) drain();
  }
}

void durable_file::align(std::size_t alignment) {
  if (const auto excess = size() % alignment; excess != 0) append(std::string(alignment - excess, '\0'));
}

void durable_file::overwrite(std::uint64_t offset, std::string_view bytes) {
  drain();
  if (failed_) return;
  if (const int error = write_all(fd_, bytes, static_cast<std::int64_t>(offset))) fail(error, "write");
}

result<void> durable_file::flush() {
  drain();
  if (failed_) return error_;
  return {};
}

result<void> durable_file::commit() {
  drain();
  if (!failed_ && temp_path_.starts_with(in_memory)) {
    const auto grown = mapped_file::open(temp_path_);
    if (!grown) return grown.error();
    const auto on_disk = path_ + ".tmp";
    if (auto sealed = write_sealed(path_, on_disk, grown->bytes()); !sealed) return sealed;
    temp_path_ = on_disk;
  } else if (!failed_ && ::fsync(fd_) != 0) {
    fail(errno, "fsync");
  }
  if (!failed_ && ::rename(temp_path_.c_str(), path_.c_str()) != 0) fail(errno, "rename");
  if (failed_) return error_;
  committed_ = true;
  if (const int error = sync_directory_of(path_)) return io_failure(error, "fsync directory of", path_);
  return {};
}

file_reader::file_reader(int fd, std::string path) : fd_(fd), path_(std::move(path)) {}

file_reader::file_reader(file_reader&& other) noexcept
    : fd_(std::exchange(other.fd_, -1)), path_(std::move(other.path_)), size_(other.size_), cipher_(std::move(other.cipher_)),
      sealed_as_(other.sealed_as_) {}

file_reader::~file_reader() {
  if (fd_ >= 0) ::close(fd_);
}

failure file_reader::damaged() const {
  failure f(ec::corrupt_data);
  f.log_text = path_ + ": not encrypted with its tenant's key, or damaged";
  return f;
}

result<file_reader> file_reader::open(const std::string& path, access how) {
  const int fd = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0) return io_failure(errno, "open", path);
  file_reader file(fd, path);
  if (how == access::random) ::posix_fadvise(fd, 0, 0, POSIX_FADV_RANDOM);
  struct stat status {};
  if (::fstat(fd, &status) != 0) return io_failure(errno, "open", path);
  if (!S_ISREG(status.st_mode)) return io_failure(EINVAL, "open", path);
  file.size_ = static_cast<std::uint64_t>(status.st_size);
  const auto guard = guard_of(path);
  if (!guard) return file;
  const auto key = guard->keys->key_of(guard->owner);
  if (!key) return key.error();
  const auto first = file.read(0, std::min<std::uint64_t>(file.size_, sealed_file::in_pages.head_bytes));
  if (!first) return first.error();
  const auto& as = first->starts_with(sealed_file::in_pages.magic) ? sealed_file::in_pages : sealed_file::in_large_pieces;
  const auto text_bytes = sealed_file::text_bytes_of(file.size_, as);
  if (!text_bytes) return file.damaged();
  file.sealed_as_ = &as;
  auto cipher = sealed_file::cipher_of(*key, std::string_view(*first).substr(0, as.head_bytes), as);
  if (!cipher) return file.damaged();
  file.cipher_ = std::make_unique<piece_cipher>(std::move(*cipher));
  file.size_ = *text_bytes;
  return file;
}

result<void> file_reader::unseal(std::uint64_t first, std::uint64_t last, char* to) const {
  const auto& as = *sealed_as_;
  const auto sealed_piece = as.piece_bytes + piece_cipher::tag_size;
  const auto at_once = std::max<std::uint64_t>(sealed_file::piece_bytes / as.piece_bytes, 1);
  std::string sealed;
  for (auto n = first; n < last;) {
    const auto end = std::min(last, n + at_once);
    sealed.resize(std::min(size_, end * as.piece_bytes) - n * as.piece_bytes + (end - n) * piece_cipher::tag_size);
    if (const int error = read_all(fd_, sealed.data(), sealed.size(), as.head_bytes + n * sealed_piece)) return io_failure(error, "read", path_);
    for (std::size_t at = 0; n < end; ++n, at += sealed_piece)
      if (!cipher_->open(n, n + 1 == sealed_file::pieces_of(size_, as), std::string_view(sealed).substr(at, sealed_piece), to + (n - first) * as.piece_bytes))
        return damaged();
  }
  return {};
}

result<std::string> file_reader::read(std::uint64_t offset, std::uint64_t length) const {
  if (offset > size_ || length > size_ - offset) return io_failure(EIO, "read behind the end of", path_);
  if (!cipher_) {
    std::string bytes(length, '\0');
    if (const int error = read_all(fd_, bytes.data(), length, offset)) return io_failure(error, "read", path_);
    return bytes;
  }
  const auto piece_bytes = sealed_as_->piece_bytes;
  const auto first = offset / piece_bytes, last = sealed_file::pieces_of(offset + length, *sealed_as_);
  std::string pieces((last - first) * piece_bytes, '\0');
  if (const auto opened = unseal(first, last, pieces.data()); !opened) return opened.error();
  return pieces.substr(offset % piece_bytes, length);
}

result<mapped_file> mapped_file::open(const std::string& path) {
  const auto file = file_reader::open(path);
  if (!file) return file.error();
  const auto size = static_cast<std::size_t>(file->size());
  if (!file->cipher_) return reserve(*file);
  void* base = own_pages(std::max<std::size_t>(size, 1));
  if (!base) return io_failure(ENOMEM, "read", path);
  mapped_file text(base, *file, true);
  if (const auto opened = file->unseal(0, sealed_file::pieces_of(size, *file->sealed_as_), static_cast<char*>(base)); !opened) return opened.error();
  ::mprotect(base, size, PROT_READ);
  return text;
}

result<mapped_file> mapped_file::reserve(const file_reader& file) {
  // The pages beyond the end of an empty file raise SIGBUS, which the guard handles.
  const int fd = file.cipher_ ? ::memfd_create("unread", MFD_CLOEXEC) : file.fd_;
  if (fd < 0) return io_failure(errno, "map", file.path_);
  const void* base = file.size() == 0 ? nullptr : ::mmap(nullptr, file.size(), PROT_READ, MAP_SHARED, fd, 0);
  const int error = errno;
  if (file.cipher_) ::close(fd);
  if (base == MAP_FAILED) return io_failure(error, "map", file.path_);
  return mapped_file(base, file, false);
}

void mapped_file::release(std::string_view part) const {
  // Whole pages only.
  const auto page = static_cast<std::uintptr_t>(::sysconf(_SC_PAGESIZE));
  const auto begin = (reinterpret_cast<std::uintptr_t>(part.data()) + page - 1) / page * page;
  const auto end = reinterpret_cast<std::uintptr_t>(part.data() + part.size()) / page * page;
  if (!shows_file_ || begin >= end) return;
  // Or reading what lies beside the part would bring back as much of it as is in the same huge page.
  ::madvise(reinterpret_cast<void*>(begin), end - begin, MADV_NOHUGEPAGE);
  ::madvise(reinterpret_cast<void*>(begin), end - begin, MADV_DONTNEED);
}

void mapped_file::drop_pages() const {
  if (shows_file_ && base_) ::madvise(const_cast<void*>(base_), size_, MADV_DONTNEED);
}

result<void> mapped_file::lock(std::string_view part) const {
  if (::mlock(part.data(), part.size()) != 0) return failure(ec::io_error, std::strerror(errno));
  return {};
}

result<void> mapped_file::check() const {
  if (!guard_->damaged()) return {};
  failure f(ec::corrupt_data);
  f.log_text = path_ + " was truncated or damaged while it was read";
  return f;
}

mapped_file::mapped_file(const void* base, const file_reader& of, bool is_copy)
    : base_(base), size_(of.size()), shows_file_(!of.cipher_), path_(of.path_), guard_(std::make_unique<mapping_guard>(bytes(), is_copy ? -1 : of.fd_)) {}

mapped_file::mapped_file(mapped_file&& other) noexcept
    : base_(std::exchange(other.base_, nullptr)), size_(std::exchange(other.size_, 0)), shows_file_(other.shows_file_),
      path_(std::move(other.path_)), guard_(std::move(other.guard_)) {}

mapped_file::~mapped_file() {
  guard_.reset();
  if (base_) ::munmap(const_cast<void*>(base_), std::max<std::size_t>(size_, 1));
}

}  // namespace waggle
