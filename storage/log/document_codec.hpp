#pragma once
// The bytes of a `document_op` (docs/internals/formats/log-entry.md). Private to storage/log.
#include "storage/chunk_stage.hpp"
#include "storage/log/document_operation.hpp"
#include "storage/log/point_codec.hpp"

namespace waggle {

inline void put_document(byte_writer& w, const document_op& op) {
  w.text(op.id);
  w.fixed(op.read_versions);
  put(w, op.chunks);
  for (const auto& chunk : op.chunks) w.fixed(static_cast<std::uint8_t>(-chunk.expires_ms));
  w.varint(op.deleted.size());
  for (const auto& id : op.deleted) w.text(id);
  w.varint(op.embedded_texts);
}

inline document_op get_document(byte_reader& r) {
  document_op op{std::string(r.text()), r.fixed<std::uint64_t>(), get_points(r)};
  for (auto& chunk : op.chunks) {
    chunk.expires_ms = -std::int64_t{r.fixed<std::uint8_t>()};
    if (chunk.expires_ms != 0 && !is_staged(chunk.expires_ms)) r.fail();
  }
  for (auto n = get_count(r); n > 0 && r.ok(); --n) op.deleted.emplace_back(r.text());
  const auto embedded = r.varint();
  if (embedded > op.chunks.size()) r.fail();
  op.embedded_texts = static_cast<std::uint32_t>(embedded);
  return op;
}

}  // namespace waggle
