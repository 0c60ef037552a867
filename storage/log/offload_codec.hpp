#pragma once
// The bytes of an `offload_op` (docs/internals/formats/offload.md). Private to storage/log.
#include "base/codec.hpp"
#include "storage/log/offload_operation.hpp"

namespace waggle {

inline void put_offload(byte_writer& w, const offload_op& op) {
  w.fixed(static_cast<std::uint8_t>(op.what));
  for (const auto byte : op.object.bytes) w.fixed(byte);
  w.varint(op.collection.value);
  w.varint(op.last_seqs);
  w.text(op.descriptor);
  for (const auto* list : {&op.keys, &op.values}) {
    w.varint(list->size());
    for (const auto& text : *list) w.text(text);
  }
}

inline offload_op get_offload(byte_reader& r) {
  offload_op op;
  op.what = static_cast<offload_op::step>(r.fixed<std::uint8_t>());
  for (auto& byte : op.object.bytes) byte = r.fixed<std::uint8_t>();
  op.collection = collection_id(r.varint());
  op.last_seqs = r.varint();
  op.descriptor = r.text();
  for (auto* list : {&op.keys, &op.values})
    for (auto left = r.varint(); left > 0 && r.ok(); --left) list->emplace_back(r.text());
  if (op.what > offload_op::step::forget || op.keys.size() != op.values.size()) r.fail();
  return op;
}

}  // namespace waggle
