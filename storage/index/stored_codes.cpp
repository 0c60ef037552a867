// Codes as a segment file stores them (docs/internals/formats/segment.md).
#include <cstring>

#include "base/codec.hpp"
#include "storage/index/binary_codes.hpp"
#include "storage/index/vector_block.hpp"
#include "storage/index/vector_codes.hpp"

namespace waggle {
namespace {

template <class T>
void write_array(byte_writer& out, const aligned_array<T>& values) {
  out.raw({reinterpret_cast<const char*>(values.data()), values.size() * sizeof(T)});
}

/// Allocates only what the reader has.
template <class T>
aligned_array<T> read_array(byte_reader& in, std::size_t count) {
  const auto bytes = in.raw(count * sizeof(T));
  aligned_array<T> values(bytes.size() / sizeof(T));
  if (!bytes.empty()) std::memcpy(values.data(), bytes.data(), bytes.size());
  return values;
}

}  // namespace

void binary_codes::write(byte_writer& out) const {
  write_array(out, centre_);
  write_array(out, words_);
}

binary_codes::binary_codes(const vector_block& block, byte_reader& stored)
    : count_(block.count),
      lanes_((block.dimension + bit_lanes - 1) / bit_lanes * bit_lanes),
      row_words_(lanes_ / 64 + 1),
      centre_(read_array<float>(stored, block.dimension)),
      rotation_(lanes_),
      words_(read_array<std::uint64_t>(stored, count_ * row_words_)) {}

void vector_codes::write(byte_writer& out) const {
  out.fixed(steps_per_unit_);
  out.fixed(static_cast<std::uint8_t>(recompute_norms_));
  out.fixed(common_length_);
  write_array(out, centre_);
  write_array(out, row_numbers_);
  write_array(out, codes_);
}

vector_codes::vector_codes(const vector_block& block, byte_reader& stored)
    : count_(block.count),
      row_bytes_((block.dimension + code_lanes - 1) / code_lanes * code_lanes),
      steps_per_unit_(stored.fixed<float>()),
      recompute_norms_(stored.fixed<std::uint8_t>() != 0),
      common_length_(stored.fixed<float>()),
      rotation_(block.dimension),
      centre_(read_array<float>(stored, block.dimension)),
      row_numbers_(read_array<float>(stored, count_)),
      codes_(read_array<std::int8_t>(stored, count_ * row_bytes_)) {
  if (block.dimension > dimension_max) stored.fail();
}

}  // namespace waggle
