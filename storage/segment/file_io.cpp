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

#include "base/fsync_directory.hpp"
#include "storage/index/aligned_array.hpp"
#include "storage/seal/guard.hpp"
#include "storage/seal/sealed_file.hpp"
#include "storage/segment/sealed_writer.hpp"
#include "storage/segment/segment_format.hpp"

namespace waggle {
namespace {

int sync_directory_of(const std::string& path) {
  const auto slash = path.find_last_of('/');
  const std::string directory = slash == path.npos ? "." : slash == 0 ? "/" : path.substr(0, slash);
  return fsync_directory(directory.c_str()) ? 0 : errno;
}

/// Pages of this process's own; null when there is no room for them.
void* own_pages(std::size_t size) {
  void* base = ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  return base == MAP_FAILED ? nullptr : base;
}
}  // namespace

failure io_failure(int error, std::string_view act, const std::string& path) {
  const bool full = error == ENOSPC || error == EDQUOT || error == EFBIG;
  failure f(full ? ec::storage_full : error == ENOENT ? ec::not_found : ec::io_error);
  f.log_text.append(act).append(" ").append(path).append(": ").append(std::strerror(error));
  return f;
}

durable_file::durable_file(std::string path) : path_(std::move(path)), temp_path_(path_ + ".tmp"), is_sealed_(!path_.empty() && guard_of(path_)) {
  if (path_.empty()) return;
  fd_ = ::open(temp_path_.c_str(), O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0640);
  if (fd_ < 0) fail(errno, "create");
}

durable_file::~durable_file() {
  if (fd_ < 0) return;
  ::close(fd_);
  if (!committed_) ::unlink(temp_path_.c_str());
}

void durable_file::begin_sealed() {
  if (!is_sealed_ || sealed_ || failed_) return;
  const auto guard = guard_of(path_);
  const auto key = guard ? guard->keys->key_of(guard->owner) : result<secret_key>(failure(ec::internal_error));
  if (!key) {
    failed_ = true;
    error_ = key.error();
    return;
  }
  sealed_ = std::make_unique<sealed_writer>(fd_, *key, sealed_file::in_pages);
}

void durable_file::fail(int error, std::string_view act) {
  if (failed_) return;
  failed_ = true;
  error_ = io_failure(error, act, temp_path_);
}

void durable_file::write(std::string_view bytes) {
  begin_sealed();
  if (failed_) return;
  if (const int error = sealed_ ? sealed_->append(bytes) : write_all(fd_, bytes, written_)) return fail(error, "write");
  written_ += bytes.size();
}

void durable_file::drain() {
  if (path_.empty()) return;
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

void durable_file::reserve(std::size_t bytes) {
  begin_sealed();
  if (sealed_) sealed_->hold(size(), bytes);
  append(std::string(bytes, '\0'));
}

void durable_file::overwrite(std::uint64_t offset, std::string_view bytes) {
  if (path_.empty()) return static_cast<void>(buffer_.replace(offset, bytes.size(), bytes));
  drain();
  if (failed_) return;
  if (const int error = sealed_ ? sealed_->overwrite(offset, bytes) : write_all(fd_, bytes, offset)) fail(error, "write");
}

result<void> durable_file::flush() {
  drain();
  if (failed_) return error_;
  return {};
}

result<void> durable_file::read(std::uint64_t offset, std::span<char> to) const {
  const int error = sealed_ ? sealed_->read(offset, to) : read_all(fd_, to.data(), to.size(), offset);
  return error ? io_failure(error, "read", temp_path_) : result<void>();
}

result<mapped_file> durable_file::map() const {
  return is_sealed_ ? mapped_file::reserve_addresses(written_, temp_path_) : mapped_file::open(temp_path_);
}

result<void> durable_file::commit() {
  if (path_.empty()) return {};
  drain();
  if (const int error = !failed_ && sealed_ ? sealed_->finish() : 0) fail(error, "write");
  if (!failed_ && ::fsync(fd_) != 0) fail(errno, "fsync");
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
  mapped_file text(base, size, path, -1);
  if (const auto opened = file->unseal(0, sealed_file::pieces_of(size, *file->sealed_as_), static_cast<char*>(base)); !opened) return opened.error();
  ::mprotect(base, size, PROT_READ);
  return text;
}

result<mapped_file> mapped_file::reserve(const file_reader& file) {
  if (file.cipher_) return reserve_addresses(file.size(), file.path_);
  const void* base = file.size() == 0 ? nullptr : ::mmap(nullptr, file.size(), PROT_READ, MAP_SHARED, file.fd_, 0);
  if (base == MAP_FAILED) return io_failure(errno, "map", file.path_);
  return mapped_file(base, file.size(), file.path_, file.fd_);
}

result<mapped_file> mapped_file::reserve_addresses(std::uint64_t size, std::string path) {
  // The pages beyond the end of an empty file raise SIGBUS, which the guard handles.
  const int fd = ::memfd_create("unread", MFD_CLOEXEC);
  if (fd < 0) return io_failure(errno, "map", path);
  const void* base = size == 0 ? nullptr : ::mmap(nullptr, size, PROT_READ, MAP_SHARED, fd, 0);
  const int error = errno;
  ::close(fd);
  if (base == MAP_FAILED) return io_failure(error, "map", path);
  return mapped_file(base, size, std::move(path), -1);
}

mapped_file mapped_file::of_bytes(std::string_view bytes) {
  aligned_array<char> copy(bytes.begin(), bytes.end());
  mapped_file file(copy.data(), copy.size(), {}, -1);
  file.copy_ = std::move(copy);
  return file;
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

mapped_file::mapped_file(const void* base, std::size_t size, std::string path, int fd)
    : base_(base), size_(size), shows_file_(fd >= 0), path_(std::move(path)), guard_(std::make_unique<mapping_guard>(bytes(), fd)) {}

mapped_file::mapped_file(mapped_file&& other) noexcept
    : base_(std::exchange(other.base_, nullptr)), size_(std::exchange(other.size_, 0)), shows_file_(other.shows_file_),
      path_(std::move(other.path_)), guard_(std::move(other.guard_)), copy_(std::move(other.copy_)) {}

mapped_file::~mapped_file() {
  guard_.reset();
  if (base_ && copy_.empty()) ::munmap(const_cast<void*>(base_), std::max<std::size_t>(size_, 1));
}

}  // namespace waggle
