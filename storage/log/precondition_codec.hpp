#pragma once
// The bytes of a `precondition_op` (docs/internals/formats/log-entry.md). Private to storage/log.
#include "base/codec.hpp"
#include "storage/log/precondition.hpp"

namespace waggle {

inline void put_precondition(byte_writer& w, const precondition_op& op) {
  w.text(op.name);
  w.text(op.snapshots);
  w.fixed(static_cast<std::uint8_t>(op.version.has_value()));
  if (!op.version) return;
  w.varint(op.version->id.value);
  w.fixed(op.version->updated_ms);
  w.varint(op.version->last_seqs);
}

inline precondition_op get_precondition(byte_reader& r) {
  precondition_op op{std::string(r.text()), std::string(r.text())};
  if (r.fixed<std::uint8_t>() != 0)
    op.version = collection_version{collection_id(r.varint()), r.fixed<std::int64_t>(), r.varint()};
  return op;
}

}  // namespace waggle
