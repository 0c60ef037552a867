#pragma once
// One file, or standard input, as a reader wants it: unpacked, and in UTF-8 if it is text. One thread at a time.
//
//   file_source ─▶ decompression ─▶ text_decoder ─▶ input()
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "tools/wagglectl/import/decompression.hpp"
#include "tools/wagglectl/import/source_format.hpp"
#include "tools/wagglectl/import/text_decoder.hpp"

namespace waggle::ctl {

class source_stream final : public byte_source {
 public:
  /// `path` is "-" for standard input. `format` and `encoding` are as the options take them.
  static result<std::unique_ptr<source_stream>> open(const std::string& path, const std::string& format,
                                                     const std::string& encoding);

  buffered_input& input() { return *top_; }
  result<std::size_t> read(char* into, std::size_t capacity) override { return top_->read(into, capacity); }
  source_format format() const { return format_; }
  /// "gzip", "zstd" or "".
  std::string_view compression() const { return unpacker_.name; }
  /// "" for a binary format, and for text that has been ASCII so far.
  std::string encoding() const { return decoder_ ? decoder_->encoding() : ""; }
  /// Whether the path can be opened again.
  bool is_regular_file() const { return file_->seekable(); }
  /// About how many bytes of the file stand for what has been consumed of input().
  std::uint64_t file_offset() const;

 private:
  std::unique_ptr<file_source> file_;
  std::optional<buffered_input> raw_;
  decompression unpacker_;
  std::optional<buffered_input> unpacked_;
  std::optional<text_decoder> decoder_;
  std::optional<buffered_input> decoded_;
  buffered_input* top_ = nullptr;
  source_format format_ = source_format::jsonl;
};

}  // namespace waggle::ctl
