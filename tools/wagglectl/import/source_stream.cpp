#include "tools/wagglectl/import/source_stream.hpp"

#include <algorithm>
#include <utility>

namespace waggle::ctl {

result<std::unique_ptr<source_stream>> source_stream::open(const std::string& path, const std::string& format,
                                                           const std::string& encoding) {
  auto file = path == "-" ? file_source::standard_input() : file_source::open(path);
  if (!file) return file.error();
  auto stream = std::make_unique<source_stream>();
  stream->file_ = std::move(*file);
  stream->top_ = &stream->raw_.emplace(*stream->file_);
  auto unpacker = decompress(*stream->top_);
  if (!unpacker) return unpacker.error();
  stream->unpacker_ = std::move(*unpacker);
  if (stream->unpacker_.source) stream->top_ = &stream->unpacked_.emplace(*stream->unpacker_.source);
  const auto evident = evident_format(format, path, *stream->top_);
  if (!evident) return evident.error();
  if (!*evident || is_text_format(**evident)) {
    if (auto opened = stream->decoder_.emplace(*stream->top_).open(encoding); !opened) return opened.error();
    stream->top_ = &stream->decoded_.emplace(*stream->decoder_);
  }
  const auto chosen = *evident ? result<source_format>(**evident) : choose_format(format, path, *stream->top_);
  if (!chosen) return chosen.error();
  stream->format_ = *chosen;
  return stream;
}

std::uint64_t source_stream::file_offset() const {
  const double consumed =
      static_cast<double>(top_->offset()) / static_cast<double>(std::max<std::uint64_t>(top_->fetched(), 1));
  return top_ == &*raw_ ? raw_->offset() : static_cast<std::uint64_t>(consumed * static_cast<double>(raw_->offset()));
}

}  // namespace waggle::ctl
