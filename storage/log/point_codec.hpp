#pragma once
// Points inside of log entries (docs/internals/formats/log-entry.md). Private to storage/log.
#include <vector>

#include "base/codec.hpp"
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

inline void put(byte_writer& w, const point& p) {
  w.text(p.id.str());
  w.fixed(static_cast<std::uint8_t>(p.id.integer()));
  w.floats(p.vector);
  w.text(p.payload);
  w.varint(p.sparse.indices.size());
  for (const auto index : p.sparse.indices) w.varint(index);
  for (const auto value : p.sparse.values) w.fixed(value);
}
inline point get_point(byte_reader& r) {
  point p;
  std::string id(r.text());
  p.id = point_id::trusted(std::move(id), r.fixed<std::uint8_t>() != 0);
  r.floats(p.vector);
  p.payload = r.text();
  const auto n = get_count(r);
  for (std::size_t i = 0; i < n && r.ok(); ++i) p.sparse.indices.push_back(static_cast<std::uint32_t>(r.varint()));
  for (std::size_t i = 0; i < n && r.ok(); ++i) p.sparse.values.push_back(r.fixed<float>());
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
}  // namespace waggle
