#pragma once
// The protobuf wire format: the only file that includes protozero. Pure; any thread.
#include <cstdint>
#include <protozero/pbf_reader.hpp>
#include <protozero/pbf_writer.hpp>
#include <string_view>

namespace waggle::grpc {

/// What the readers here throw.
using malformed_protobuf = protozero::exception;
using wire_type = protozero::pbf_wire_type;
using wire_writer = protozero::pbf_writer;
using packed_float_writer = protozero::packed_field_float;
using packed_varint_writer = protozero::packed_field_uint64;

struct wire_field {
  std::uint32_t number = 0;
  wire_type type = wire_type::unknown;
  std::uint64_t bits = 0;  ///< of a varint or a fixed-size number
  std::string_view bytes;  ///< of a length-delimited field
};

/// Takes the first field off `rest`, which is not empty.
inline wire_field take_field(std::string_view& rest) {
  protozero::pbf_reader reader(rest.data(), rest.size());
  reader.next();
  wire_field taken{reader.tag(), reader.wire_type()};
  if (taken.type == wire_type::varint) {
    taken.bits = reader.get_uint64();
  } else if (taken.type == wire_type::fixed32) {
    taken.bits = reader.get_fixed32();
  } else if (taken.type == wire_type::fixed64) {
    taken.bits = reader.get_fixed64();
  } else {
    const auto view = reader.get_view();
    taken.bytes = {view.data(), view.size()};
  }
  rest.remove_prefix(rest.size() - reader.length());
  return taken;
}

/// Takes the first number off a packed list.
inline std::uint64_t take_varint(std::string_view& rest) {
  const char* at = rest.data();
  const auto value = protozero::decode_varint(&at, at + rest.size());
  rest.remove_prefix(static_cast<std::size_t>(at - rest.data()));
  return value;
}

inline constexpr std::size_t varint_bytes_max = 10;
inline std::size_t varint_bytes(std::uint64_t value) {
  return static_cast<std::size_t>(protozero::length_of_varint(value));
}
/// Returns `varint_bytes(value)`.
inline std::size_t put_varint(char* to, std::uint64_t value) {
  return static_cast<std::size_t>(protozero::add_varint_to_buffer(to, value));
}

}  // namespace waggle::grpc
