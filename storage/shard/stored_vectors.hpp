#pragma once
// Vectors that lie on disk (`sq8`, `pq`, `binary`) of rows that a view found: read all at once, for whoever will look at them. Any thread.
#include <span>
#include <vector>

#include "storage/shard/shard_view.hpp"

namespace waggle {

/// Puts copies of the vectors into memory, each kept by its row's `owner`. Leaves alone what is in memory already. May wait for the disk,
/// within this thread's `work_limit`. Throws std::system_error when the disk fails.
void read_vectors(std::span<found_row* const> rows);

/// Of hits, or other rows that somebody found.
template <class Found>
void read_vectors(std::vector<Found>& rows) {
  std::vector<found_row*> all;
  all.reserve(rows.size());
  for (auto& row : rows) all.push_back(&row);
  read_vectors(std::span<found_row* const>(all));
}

}  // namespace waggle
