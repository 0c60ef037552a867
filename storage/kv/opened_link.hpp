#pragma once
// One of the store's linked files, open for reading (ADR 0084). On an encrypted node it is a segment file under its
// tenant's key, or a copy under the database's. Inside of storage/kv only. Blocking; one thread.
#include <rocksdb/env.h>

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "storage/kv/rocks_database.hpp"
#include "storage/seal/cipher.hpp"

namespace waggle {

class opened_link {
 public:
  /// Null if the file is missing. `in` outlives it.
  static result<std::unique_ptr<opened_link>> open(rocks_database& in, const link_id& link);
  /// Whether the store can read single vectors from this segment file.
  static bool can_link(const std::filesystem::path& segment_file);

  /// Whether the file has all of `to`.
  bool read(std::uint64_t offset, std::span<char> to);
  /// With the help of the parity. The caller checks the bytes.
  bool recover(std::uint64_t offset, std::span<char> to);

  /// The bytes that the parity covers: of an encrypted segment file, its ciphertext.
  const rocksdb::RandomAccessFile& file() const { return *file_; }
  /// Reads and writes the parity.
  rocksdb::Env& env() const { return *env_; }

 private:
  opened_link() = default;
  /// One for each key; none if this is no head.
  std::vector<piece_cipher> ciphers_for(std::string_view head) const;
  std::string stored_page(std::uint64_t offset) const;
  std::string recovered_page(const rocksdb::RandomAccessFile& parity, std::uint64_t offset) const;
  /// Into `text_`.
  bool decrypt(const std::vector<piece_cipher>& ciphers, std::uint64_t number, std::string_view page);
  /// `parity` may be null.
  bool read_pages(std::uint64_t offset, std::span<char> to, const rocksdb::RandomAccessFile* parity);

  rocksdb::Env* env_ = nullptr;
  std::unique_ptr<rocksdb::RandomAccessFile> file_;
  std::string parity_path_;
  std::vector<secret_key> keys_;  ///< empty unless it is an encrypted segment file
  std::vector<piece_cipher> ciphers_;
  std::optional<std::uint64_t> text_page_;
  std::string text_;  ///< of that page
};

}  // namespace waggle
