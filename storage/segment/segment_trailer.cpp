#include "storage/segment/segment_trailer.hpp"

#include <algorithm>
#include <utility>

#include "base/checksum.hpp"
#include "base/codec.hpp"
#include "base/time_slice.hpp"
#include "storage/segment/file_io.hpp"
#include "storage/segment/segment_format.hpp"

namespace waggle {
namespace {

std::uint64_t blocks_before(std::uint64_t offset) { return (offset + segment_block_bytes - 1) / segment_block_bytes; }

std::uint64_t bytes_after_indexes(std::uint64_t offset) {
  return blocks_before(offset) * sizeof(std::uint32_t) + trailer_checksum_bytes;
}

}  // namespace

result<void> append_trailer(durable_file& file, std::string indexes) {
  constexpr std::uint64_t bytes_per_slice = 64 * segment_block_bytes;
  if (auto flushed = file.flush(); !flushed) return flushed;
  byte_writer out(indexes);
  std::string blocks;
  for (std::uint64_t offset = 0; offset < file.size(); offset += blocks.size()) {
    end_slice_if_over();
    blocks.resize(std::min(bytes_per_slice, file.size() - offset));
    if (auto read = file.read(offset, blocks); !read) return read;
    for (std::size_t at = 0; at < blocks.size(); at += segment_block_bytes)
      out.fixed(crc32c(std::string_view(blocks).substr(at, segment_block_bytes)));
  }
  out.fixed(checksum_of(indexes));
  file.append(indexes);
  return {};
}

result<void> check_trailer(std::string_view bytes, std::uint64_t offset) {
  if (bytes.size() < bytes_after_indexes(offset)) return corrupt_segment("trailer", "is too short");
  const auto covered = bytes.substr(0, bytes.size() - trailer_checksum_bytes);
  if (byte_reader(bytes.substr(covered.size())).fixed<std::uint32_t>() != checksum_of(covered))
    return corrupt_segment("trailer", "checksum differs");
  return {};
}

result<segment_trailer> decode_trailer(std::string bytes, std::uint64_t offset) {
  if (const auto sound = check_trailer(bytes, offset); !sound) return sound.error();
  const auto index_bytes = bytes.size() - bytes_after_indexes(offset);
  std::vector<std::uint32_t> checksums(blocks_before(offset));
  byte_reader in(std::string_view(bytes).substr(index_bytes));
  for (auto& checksum : checksums) checksum = in.fixed<std::uint32_t>();
  bytes.resize(index_bytes);
  return segment_trailer{std::move(bytes), std::move(checksums)};
}

}  // namespace waggle
