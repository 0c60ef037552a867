#pragma once
// Points and snapshot tasks inside of log entries (docs/internals/formats/log-entry.md). Private to storage/log.
#include <vector>

#include "base/codec.hpp"
#include "storage/log/snapshot_operations.hpp"
#include "storage/vector_codec.hpp"
#include "storage/types.hpp"

namespace waggle {

/// A list's count is refused before memory is taken for it: every item needs at least one byte.
inline std::size_t get_count(byte_reader& r) {
  const auto n = r.varint();
  if (n > r.left()) {
    r.fail();
    return 0;
  }
  return n;
}

enum point_flag : std::uint8_t { integer_id_flag = 1, named_vectors_flag = 2 };

inline void put(byte_writer& w, const point& p) {
  w.text(p.id.str());
  w.fixed(static_cast<std::uint8_t>((p.id.integer() ? integer_id_flag : 0) | (p.named.empty() ? 0 : named_vectors_flag)));
  w.floats(p.vector);
  w.text(p.payload);
  w.varint(p.sparse.indices.size());
  for (const auto index : p.sparse.indices) w.varint(index);
  for (const auto value : p.sparse.values) w.fixed(value);
  if (!p.named.empty()) vector_codec::write_named(w, p.named);
}
inline point get_point(byte_reader& r) {
  point p;
  std::string id(r.text());
  const auto flags = r.fixed<std::uint8_t>();
  if (flags > (integer_id_flag | named_vectors_flag)) r.fail();
  p.id = point_id::trusted(std::move(id), (flags & integer_id_flag) != 0);
  r.floats(p.vector);
  p.payload = r.text();
  const auto n = get_count(r);
  for (std::size_t i = 0; i < n && r.ok(); ++i) p.sparse.indices.push_back(static_cast<std::uint32_t>(r.varint()));
  for (std::size_t i = 0; i < n && r.ok(); ++i) p.sparse.values.push_back(r.fixed<float>());
  if ((flags & named_vectors_flag) != 0) p.named = vector_codec::read_named(r);
  return p;
}
inline void put(byte_writer& w, const std::vector<point>& points) {
  w.varint(points.size());
  for (const auto& p : points) put(w, p);
}
inline std::vector<point> get_points(byte_reader& r) {
  std::vector<point> points;
  const auto n = get_count(r);
  points.reserve(n);
  for (std::size_t i = 0; i < n && r.ok(); ++i) points.push_back(get_point(r));
  return points;
}

inline void put_snapshot_task(byte_writer& w, const snapshot_task_op& op) {
  w.fixed(static_cast<std::uint8_t>(op.what));
  w.varint(op.step);
  w.text(op.snapshot);
  w.fixed(op.created_ms);
  w.fixed(op.as_of_ms);
  w.varint(op.sizes.size());
  for (const auto& size : op.sizes)
    for (const auto n : {size.points, size.bytes, size.payload_bytes}) w.varint(n);
}
inline snapshot_task_op get_snapshot_task(byte_reader& r) {
  snapshot_task_op op;
  op.what = static_cast<snapshot_task_op::action>(r.fixed<std::uint8_t>());
  if (op.what > snapshot_task_op::action::freeing_step) r.fail();
  op.step = r.varint();
  op.snapshot = r.text();
  op.created_ms = r.fixed<std::int64_t>();
  op.as_of_ms = r.fixed<std::int64_t>();
  for (auto n = get_count(r); n > 0 && r.ok(); --n) op.sizes.push_back({r.varint(), r.varint(), r.varint()});
  return op;
}

inline void put_filter_write(byte_writer& w, const filter_write_op& op) {
  w.fixed(static_cast<std::uint8_t>(op.what));
  w.fixed(op.attempt);
  w.varint(op.round);
  w.text(op.patch);
  w.varint(op.ids.size());
  for (const auto& id : op.ids) w.text(id);
  w.varint(op.only_versions.size());
  for (const auto seq : op.only_versions) w.varint(seq.value);
  if (op.what != filter_write_op::action::stage_payloads) return;
  w.varint(op.payloads.size());
  for (const auto& payload : op.payloads) w.text(payload);
}
inline filter_write_op get_filter_write(byte_reader& r) {
  filter_write_op op;
  op.what = static_cast<filter_write_op::action>(r.fixed<std::uint8_t>());
  if (op.what > filter_write_op::action::commit_changes) r.fail();
  op.attempt = r.fixed<std::uint64_t>();
  op.round = r.varint();
  op.patch = r.text();
  for (auto n = get_count(r); n > 0 && r.ok(); --n) op.ids.emplace_back(r.text());
  for (auto n = get_count(r); n > 0 && r.ok(); --n) op.only_versions.emplace_back(r.varint());
  if (op.what != filter_write_op::action::stage_payloads) return op;
  for (auto n = get_count(r); n > 0 && r.ok(); --n) op.payloads.emplace_back(r.text());
  return op;
}
}  // namespace waggle
