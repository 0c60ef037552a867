#pragma once
// Encrypts a file while it is written, so that it needs no memory and nothing reaches the disk in clear
// (docs/internals/formats/encryption.md). A piece is encrypted only once. Those that may still change stay in memory
// until the end. Private to storage/segment. Blocking; one thread writes, and any may read while it does not.
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>

#include "storage/seal/sealed_file.hpp"

namespace waggle {

/// These return 0 or an errno, and continue after a signal. A file that ends too early is EIO.
int write_all(int fd, std::string_view bytes, std::uint64_t offset);
int read_all(int fd, char* to, std::size_t size, std::uint64_t offset);

/// Its calls return 0 or an errno too.
class sealed_writer {
 public:
  /// `fd` is an empty file that outlives it.
  sealed_writer(int fd, const secret_key& key, const sealed_file::layout& as);

  int append(std::string_view bytes);
  /// Before these bytes are appended: they can be overwritten.
  void hold(std::uint64_t offset, std::size_t size);
  int overwrite(std::uint64_t offset, std::string_view bytes);
  int read(std::uint64_t offset, std::span<char> to) const;
  /// Writes the rest, without a sync.
  int finish();

 private:
  std::uint64_t position_of(std::uint64_t piece) const;
  /// Whole pieces from number `first` on, unless it is the file's last.
  int write_pieces(std::uint64_t first, std::string_view text, bool last) const;
  int read_pieces(std::uint64_t first, std::uint64_t end, std::string& text) const;

  const int fd_;
  const sealed_file::layout& as_;
  const std::string head_;
  const piece_cipher cipher_;
  std::map<std::uint64_t, std::string> held_;  ///< by number; filled when they leave the tail
  std::uint64_t tail_piece_ = 0;
  std::string tail_;  ///< from that piece on
};

}  // namespace waggle
