#pragma once
// What one replica has of the parts: a file, a recipe, both or neither.
#include <optional>

#include "state.hpp"

namespace waggle::sim::manifests {

struct point {
  std::uint64_t version = 0;
  std::string vector, payload;
  bool operator==(const point&) const = default;
};
using points = std::map<std::string, point>;

struct part_store {
  struct file {
    column rows;
    bool synced = false;
  };
  std::map<part, file> files;
  recipes pending;

  /// What there is of it. A lost input gives no rows, so a part is whole again once those rows are deleted.
  column rows_of(const part& wanted) const;
  std::optional<column> whole(const part& wanted) const;
  /// `named`, and the inputs of those that have no synced file yet.
  std::set<part> needed_for(const std::set<part>& named) const;
  bool has_synced(const part& one) const;

  /// By the id index, with each value verified. Leaves out the points that it cannot read.
  points read_by_id(const shard& from) const;
  /// As a search does, without the id index: vectors and payloads by row.
  std::pair<column, column> scan(const shard& from) const;
};

}  // namespace waggle::sim::manifests
