#pragma once
// What a segment file needs from the operating system: a file that appears whole or not at all, a read-only
// mapping, and parts of it without one.
// The door to POSIX files of this folder. One thread per object; a finished mapping: any thread.
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "base/mapping_guard.hpp"
#include "storage/index/aligned_array.hpp"

namespace waggle {

/// Failure for an errno: out of room (ENOSPC, EDQUOT, EFBIG) is storage_full, ENOENT not_found, the rest io_error.
failure io_failure(int error, std::string_view act, const std::string& path);

class mapped_file;
class sealed_writer;

/// A file under construction: bytes go to `<path>.tmp`, `commit` makes them durable under `path`, the destructor
/// removes what was not committed. Errors stick: after the first one every call does nothing and `commit` reports it.
class durable_file {
 public:
  /// With an empty path there is no file: the bytes stay in memory until `take`, and cannot be read or mapped.
  explicit durable_file(std::string path);
  ~durable_file();
  durable_file(const durable_file&) = delete;
  durable_file& operator=(const durable_file&) = delete;

  void append(std::string_view bytes);
  /// Zero bytes up to the next multiple of `alignment`.
  void align(std::size_t alignment);
  std::uint64_t size() const { return written_ + buffer_.size(); }
  /// Appends zero bytes that can be overwritten.
  void reserve(std::size_t bytes);
  void overwrite(std::uint64_t offset, std::string_view bytes);
  /// Before `read` and `map`.
  result<void> flush();
  /// Any thread, while none writes.
  result<void> read(std::uint64_t offset, std::span<char> to) const;
  /// Of a file that is encrypted, only the addresses: see `mapped_file::reserve_addresses`.
  result<mapped_file> map() const;
  /// fsync, rename over `path`, fsync of the directory.
  result<void> commit();
  std::string take() { return std::move(buffer_); }

 private:
  void write(std::string_view bytes);
  void drain();
  void begin_sealed();
  void fail(int error, std::string_view act);
  std::string path_, temp_path_;
  std::string buffer_;
  std::uint64_t written_ = 0;
  int fd_ = -1;
  bool is_sealed_ = false;
  std::unique_ptr<sealed_writer> sealed_;  ///< from the first bytes on
  bool committed_ = false;
  failure error_;
  bool failed_ = false;
};

class piece_cipher;
namespace sealed_file {
struct layout;
}

/// Reads parts of a file, sealed or not. Errors: not_found, io_error, corrupt_data.
class file_reader {
 public:
  enum class access { sequential, random };  ///< random: the kernel reads nothing ahead
  static result<file_reader> open(const std::string& path, access how = access::sequential);
  ~file_reader();
  file_reader(file_reader&& other) noexcept;
  std::uint64_t size() const { return size_; }
  /// All of `length`, or an error.
  result<std::string> read(std::uint64_t offset, std::uint64_t length) const;

 private:
  friend class block_reader;
  friend class mapped_file;
  file_reader(int fd, std::string path);
  /// Pieces `first .. last-1` of a sealed file.
  result<void> unseal(std::uint64_t first, std::uint64_t last, char* to) const;
  failure damaged() const;
  int fd_;
  std::string path_;
  std::uint64_t size_ = 0;                ///< of what is in it
  std::unique_ptr<piece_cipher> cipher_;  ///< null: in clear
  const sealed_file::layout* sealed_as_ = nullptr;
};

/// A read-only mapping of a whole file, kept until destruction.
class mapped_file {
 public:
  static result<mapped_file> open(const std::string& path);
  /// Reads nothing. A sealed file gets only its addresses.
  static result<mapped_file> reserve(const file_reader& file);
  /// To look at them marks the mapping as damaged.
  static result<mapped_file> reserve_addresses(std::uint64_t size, std::string path);
  /// A copy on the heap, without a path.
  static mapped_file of_bytes(std::string_view bytes);
  ~mapped_file();
  mapped_file(mapped_file&& other) noexcept;
  mapped_file& operator=(mapped_file&&) = delete;
  std::string_view bytes() const { return {static_cast<const char*>(base_), size_}; }
  /// False: it was sealed, and what is in it lies in pages of the process's own.
  bool shows_file() const { return shows_file_; }
  /// The process lets go of the memory behind `part`, which comes back from the file as soon as somebody looks. Only if `shows_file`.
  /// The first call for a part cuts the mapping there: two more areas of those that `vm.max_map_count` limits. With none left, huge pages may bring some of it back.
  void release(std::string_view part) const;
  /// The same for the whole file, which stays one area and may come back in huge pages. Locked pages stay.
  void drop_pages() const;
  /// `part` stays in memory for as long as the mapping lives. Errors: io_error, as beyond RLIMIT_MEMLOCK.
  result<void> lock(std::string_view part) const;
  const std::string& path() const { return path_; }
  const mapping_guard& guard() const { return *guard_; }
  /// corrupt_data if it is marked as damaged: nothing that was read from it may be used.
  result<void> check() const;

 private:
  /// `fd`: the file that it shows, or -1.
  mapped_file(const void* base, std::size_t size, std::string path, int fd);
  const void* base_;
  std::size_t size_;
  bool shows_file_;
  std::string path_;
  std::unique_ptr<mapping_guard> guard_;
  aligned_array<char> copy_;
};

}  // namespace waggle
