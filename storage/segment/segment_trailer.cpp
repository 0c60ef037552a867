#include "storage/segment/segment_trailer.hpp"

#include <utility>

#include "base/checksum.hpp"
#include "base/codec.hpp"
#include "base/time_slice.hpp"
#include "storage/segment/segment_format.hpp"

namespace waggle {
namespace {

std::uint64_t blocks_before(std::uint64_t offset) { return (offset + segment_block_bytes - 1) / segment_block_bytes; }

std::uint64_t bytes_after_indexes(std::uint64_t offset) {
  return blocks_before(offset) * sizeof(std::uint32_t) + trailer_checksum_bytes;
}

}  // namespace

std::string encode_trailer(std::string indexes, std::string_view before) {
  constexpr std::size_t blocks_per_slice = 64;
  byte_writer out(indexes);
  for (std::uint64_t block = 0; block < blocks_before(before.size()); ++block) {
    if (block % blocks_per_slice == 0) end_slice_if_over();
    out.fixed(crc32c(before.substr(block * segment_block_bytes, segment_block_bytes)));
  }
  out.fixed(checksum_of(indexes));
  return indexes;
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
