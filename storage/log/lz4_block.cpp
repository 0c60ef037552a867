#include "storage/log/lz4_block.hpp"

#include <lz4.h>

#include "base/codec.hpp"

namespace waggle {

std::string pack_lz4(std::string_view bytes, int acceleration) {
  std::string out;
  byte_writer(out).fixed(static_cast<std::uint32_t>(bytes.size()));
  const auto head = out.size();
  const int room = LZ4_compressBound(static_cast<int>(bytes.size()));
  out.resize(head + static_cast<std::size_t>(room));
  const int n = LZ4_compress_fast(bytes.data(), out.data() + head, static_cast<int>(bytes.size()), room, acceleration);
  out.resize(head + static_cast<std::size_t>(n));
  return out;
}

result<std::string> unpack_lz4(std::string_view packed, std::size_t bytes_max) {
  byte_reader r(packed);
  const auto size = r.fixed<std::uint32_t>();
  const auto block = r.raw(r.left());
  // LZ4 expands at most about 255-fold: a size that claims more lies.
  if (!r.ok() || size > bytes_max || size > 256 * (block.size() + 16)) return failure(ec::corrupt_data);
  std::string out(size, '\0');
  const int n = LZ4_decompress_safe(block.data(), out.data(), static_cast<int>(block.size()), static_cast<int>(size));
  if (n < 0 || static_cast<std::uint32_t>(n) != size) return failure(ec::corrupt_data);
  return out;
}

}  // namespace waggle
