#pragma once
// A byte source with one buffer: lines, exact reads, look-ahead, and the offset of what was consumed.
// Owned by an import; one thread at a time. Memory: the buffer, which grows only to the longest look-ahead.
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "tools/wagglectl/import/byte_source.hpp"

namespace waggle::ctl {

class buffered_input final : public byte_source {
 public:
  static constexpr std::size_t buffer_bytes = 256 * 1024;
  explicit buffered_input(byte_source& source, std::size_t bytes = buffer_bytes) : source_(source), buffer_(bytes) {}
  buffered_input(const buffered_input&) = delete;
  buffered_input& operator=(const buffered_input&) = delete;

  result<std::size_t> read(char* into, std::size_t capacity) override;
  bool skip(std::uint64_t bytes) override;
  bool seekable() const override { return source_.seekable(); }
  result<std::size_t> read_at(std::uint64_t offset, char* into, std::size_t n) override {
    return source_.read_at(offset, into, n);
  }

  enum class line_status { line, too_long, end };
  /// One line without "\n" or "\r\n". A line over `bytes_max` is consumed whole but not kept: too_long.
  result<line_status> read_line(std::string& out, std::size_t bytes_max);
  /// Bytes read; fewer than `n` only at the end.
  result<std::size_t> read_exact(char* into, std::size_t n);
  /// The next `n` bytes, without consuming them; fewer only at the end.
  result<std::string_view> peek(std::size_t n);
  /// Some of the next bytes, without consuming them; none only at the end.
  result<std::string_view> window();
  /// Consumes `n` of the bytes that peek() or window() gave.
  void consume(std::size_t n) {
    begin_ += n;
    offset_ += n;
  }
  /// Consumes up to this absolute offset; false when the source ends before it.
  result<bool> skip_to(std::uint64_t offset);
  /// Bytes consumed so far.
  std::uint64_t offset() const { return offset_; }
  /// Bytes taken from the source so far.
  std::uint64_t fetched() const { return offset_ + (end_ - begin_); }

 private:
  result<bool> refill();
  byte_source& source_;
  std::vector<char> buffer_;
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
  std::uint64_t offset_ = 0;
};

}  // namespace waggle::ctl
