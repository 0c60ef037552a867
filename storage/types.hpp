#pragma once
// Values that several parts of storage share. Pure; any thread.
#include <cstdint>
#include <string>
#include <vector>

#include "base/ids.hpp"
#include "base/names.hpp"
#include "storage/vector_space.hpp"

namespace waggle {

/// Sparse vector: `indices` ascending and unique, same length as `values`.
struct sparse_vector {
  std::vector<std::uint32_t> indices;
  std::vector<float> values;
  bool empty() const { return indices.empty(); }
  bool operator==(const sparse_vector&) const = default;
};

/// One stored object. `vector` is the default vector: `dimension` finite floats, or none. `payload` is a compact JSON
/// object ("" = none).
struct point {
  point_id id = point_id::trusted("", false);
  std::vector<float> vector;
  std::string payload;
  sparse_vector sparse;
  std::int64_t expires_ms = 0;  ///< Unix time from which on nobody sees it; 0 = never
  std::vector<named_vector> named = {};    ///< sorted by name
  datatype stored_as = datatype::float32;  ///< of `vector`; apply sets it
  bool expired(std::int64_t now_ms) const { return expires_ms != 0 && expires_ms <= now_ms; }
};

/// A point version inside a shard. `seq` grows with every change of the shard; it is the point's `version`.
struct row {
  seq_no seq;
  point data;
};

/// Whose data a shard holds and how it is measured. Fixed for the life of the shard.
struct shard_key {
  tenant_id owner;
  collection_id collection;
  shard_id shard;
  auto operator<=>(const shard_key&) const = default;
};

}  // namespace waggle
