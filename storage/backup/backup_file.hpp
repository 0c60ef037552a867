#pragma once
// The files of backups on this node: `{backup_dir}/{user}/{id}.backup.gz`, `.meta.json` beside it, `.part` while one is written. Everything
// blocks; any thread. Where the node's data is encrypted, so are they (storage/seal/stored_file.hpp): offsets, sizes and checksums are those of
// what was written.
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/crypto.hpp"
#include "base/error.hpp"
#include "base/ids.hpp"
#include "base/uuid.hpp"
#include "storage/backup/backup_record.hpp"
#include "storage/backup/work_watch.hpp"
#include "storage/compression/gzip_packer.hpp"
#include "storage/seal/cipher.hpp"

namespace waggle {

class backup_folder {
 public:
  explicit backup_folder(std::filesystem::path root) : root_(std::move(root)) {}
  std::filesystem::path of(const tenant_id& user) const { return root_ / to_string(user); }
  std::filesystem::path file(const backup_record& backup) const { return of(backup.user) / (backup.id + (backup.native ? ".wgb" : ".backup.gz")); }
  std::filesystem::path meta(const tenant_id& user, std::string_view id) const { return of(user) / (std::string(id) + ".meta.json"); }
  std::filesystem::path part(const tenant_id& user, std::string_view id) const { return of(user) / (std::string(id) + ".part"); }
  /// A name that nobody else writes to: of another node that makes the same backup, say.
  std::filesystem::path own_part(const tenant_id& user, const std::string& id) const { return part(user, id + "-" + new_uuid_v4()); }
  const std::filesystem::path& root() const { return root_; }

  /// Makes the user's directory, for nobody else's eyes.
  result<void> prepare(const tenant_id& user) const;
  /// `part` becomes the file, durably, and its description appears beside it.
  result<void> publish(const std::filesystem::path& part, const backup_record& backup) const;
  /// All that there is of it. Ok when there is nothing.
  result<void> remove(const tenant_id& user, std::string_view id) const;
  /// One file that is no backup, or none any more. Where it was encrypted, nothing opens what the disk still has of it.
  static void drop(const std::filesystem::path& file);
  /// What was begun and is no backup.
  result<void> remove_parts(const tenant_id& user) const;

 private:
  std::filesystem::path root_;
};

/// A file that is written once, from its beginning to its end.
class file_output {
 public:
  /// STORAGE_FULL, IO_ERROR.
  static result<file_output> create(const std::filesystem::path& path);
  /// Goes on behind its first `offset` bytes; at 0 it begins anew. CONFLICT: there are not so many.
  static result<file_output> resume(const std::filesystem::path& path, std::uint64_t offset);
  file_output(file_output&& other) noexcept : fd_(std::exchange(other.fd_, -1)), cipher_(std::move(other.cipher_)), at_(other.at_) {}
  file_output& operator=(file_output&&) = delete;
  ~file_output();
  result<void> write(std::string_view bytes);
  /// On the disk when it returns ok.
  result<void> finish();

 private:
  explicit file_output(int fd) : fd_(fd) {}
  result<void> put(std::string_view bytes);
  int fd_;
  std::optional<position_cipher> cipher_;  ///< none: in clear
  std::uint64_t at_ = 0;                   ///< what was written
  std::uint64_t waiting_ = 0;              ///< bytes that the disk was not told of
};

struct file_facts {
  std::uint64_t bytes = 0;
  std::string sha256;
};

/// A file that is packed and hashed on its way.
class packed_output {
 public:
  /// `level`: of gzip; 0 writes what it gets.
  static result<std::unique_ptr<packed_output>> create(const std::filesystem::path& path, int level);
  result<void> write(std::string_view text);
  result<file_facts> finish();

 private:
  packed_output(file_output out, int level);
  result<void> put(std::string_view bytes);
  file_output out_;
  std::unique_ptr<gzip_packer> packer_;  ///< none: as it comes
  std::string packed_;
  sha256_stream hash_;
  std::uint64_t bytes_ = 0;
};

/// CONFLICT: of a file only so much is here.
failure only_received(std::uint64_t bytes);

class file_input {
 public:
  /// IO_ERROR.
  static result<file_input> open(const std::filesystem::path& path);
  file_input(file_input&& other) noexcept : fd_(std::exchange(other.fd_, -1)), bytes_(other.bytes_), cipher_(std::move(other.cipher_)) {}
  file_input& operator=(file_input&&) = delete;
  ~file_input();
  std::uint64_t bytes() const { return bytes_; }
  const std::optional<position_cipher>& cipher() const { return cipher_; }
  /// Less than `length` at the end only.
  result<std::string> read(std::uint64_t offset, std::size_t length) const;

 private:
  file_input(int fd, std::uint64_t bytes) : fd_(fd), bytes_(bytes) {}
  result<std::string> read_stored(std::uint64_t offset, std::size_t length) const;
  int fd_;
  std::uint64_t bytes_;
  std::optional<position_cipher> cipher_;  ///< none: in clear
};

inline result<std::string> read_part_of(const std::filesystem::path& path, std::uint64_t offset, std::size_t length) {
  const auto in = file_input::open(path);
  return in ? in->read(offset, length) : in.error();
}

/// Reads all of it. SHUTTING_DOWN once nobody wants that.
result<file_facts> facts_of(const std::filesystem::path& path, const work_watch& watch);

}  // namespace waggle
