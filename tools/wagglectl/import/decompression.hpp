#pragma once
// Unpacks gzip and zstd while they are read, also several streams in a row. The import's door to zlib and libzstd.
// One thread at a time.
#include <memory>
#include <string_view>

#include "tools/wagglectl/import/buffered_input.hpp"

namespace waggle::ctl {

struct decompression {
  std::string_view name;
  std::unique_ptr<byte_source> source;  ///< null if the input is not compressed
};

/// Goes by the magic bytes. `in` must outlive the source, whose reads fail if the data is damaged or cut off.
result<decompression> decompress(buffered_input& in);

}  // namespace waggle::ctl
