#pragma once
// The operation on deleted collections (ADR 0140), and its bytes (docs/internals/formats/log-entry.md). Pure.
#include <cstdint>
#include <string>

#include "base/codec.hpp"
#include "base/ids.hpp"

namespace waggle {

/// The entry is about no collection. COLLECTION_NOT_FOUND unless a deleted one matches.
struct deleted_collection_op {
  enum class action : std::uint8_t { restore, purge };
  action what = action::restore;
  std::string name;
  collection_id which = {};   ///< 0: a restore takes the last that was deleted under `name`, and a purge all
  std::string new_name = {};  ///< of a restored one
};

inline void put_deleted_collection_op(byte_writer& w, const deleted_collection_op& op) {
  w.fixed(static_cast<std::uint8_t>(op.what));
  w.text(op.name);
  w.varint(op.which.value);
  w.text(op.new_name);
}

inline deleted_collection_op get_deleted_collection_op(byte_reader& r) {
  deleted_collection_op op;
  op.what = static_cast<deleted_collection_op::action>(r.fixed<std::uint8_t>());
  op.name = r.text();
  op.which = collection_id(r.varint());
  op.new_name = r.text();
  if (op.what > deleted_collection_op::action::purge) r.fail();
  return op;
}

}  // namespace waggle
