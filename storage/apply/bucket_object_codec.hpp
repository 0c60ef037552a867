#pragma once
// The bytes of an account's objects (docs/internals/formats/offload.md). Private to storage/apply.
#include <vector>

#include "base/codec.hpp"
#include "storage/apply/bucket_object.hpp"

namespace waggle {

inline void write_object_id(byte_writer& out, const object_id& id) {
  for (const auto byte : id.bytes) out.fixed(byte);
}

inline object_id read_object_id(byte_reader& in) {
  object_id id;
  for (auto& byte : id.bytes) byte = in.fixed<std::uint8_t>();
  return id;
}

inline void write_objects(byte_writer& out, const std::vector<bucket_object>& objects) {
  out.varint(objects.size());
  for (const auto& one : objects) {
    write_object_id(out, one.id);
    out.varint(one.collection.value);
    out.fixed(static_cast<std::uint8_t>(one.state));
    out.fixed(one.since_ms);
    for (const auto size : {one.object_bytes, one.points, one.logical_bytes}) out.varint(size);
  }
}

inline std::vector<bucket_object> read_objects(byte_reader& in) {
  std::vector<bucket_object> objects;
  for (auto left = in.varint(); left > 0 && in.ok(); --left) {
    auto& one = objects.emplace_back();
    one.id = read_object_id(in);
    one.collection = collection_id(in.varint());
    one.state = static_cast<object_state>(in.fixed<std::uint8_t>());
    one.since_ms = in.fixed<std::int64_t>();
    for (auto* size : {&one.object_bytes, &one.points, &one.logical_bytes}) *size = in.varint();
    if (one.state > object_state::abandoned) in.fail();
  }
  return objects;
}

}  // namespace waggle
