#pragma once
// The bytes of a `delete_collection_op` (docs/internals/formats/log-entry.md). Private to storage/log.
#include "base/codec.hpp"
#include "storage/log/operation.hpp"

namespace waggle {

inline constexpr std::uint8_t deletes_only_empty = 1, deletion_is_kept = 2;

inline void put_delete_collection(byte_writer& w, const delete_collection_op& op) {
  w.fixed<std::uint8_t>((op.only_empty ? deletes_only_empty : 0) | (op.keep_ms != 0 ? deletion_is_kept : 0));
  if (op.keep_ms != 0) w.varint(op.keep_ms);
}

inline delete_collection_op get_delete_collection(byte_reader& r) {
  const auto flags = r.fixed<std::uint8_t>();
  return {(flags & deletes_only_empty) != 0, (flags & deletion_is_kept) != 0 ? r.varint() : 0};
}

}  // namespace waggle
