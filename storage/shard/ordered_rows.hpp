#pragma once
// The first rows in the order of the numbers and datetimes under a payload key, from its index (ADR 0099). CPU work.
#include <optional>
#include <vector>

#include "storage/payload/path.hpp"
#include "storage/shard/shard_view.hpp"

namespace waggle {

struct order_query {
  const payload_path& key;
  const filter& accept;
  std::size_t limit = 0;
  bool descending = false;
  std::optional<long double> start_from;  ///< inclusive; values before it do not count
  bool every_value = false;               ///< a row appears once per distinct value, and not only at its first
  index_type type = index_type::none;     ///< only values of this type count
};

struct ordered_row : found_row {
  long double value = 0;  ///< an `order_key`
};

/// Of shards that are here. Ties ascend by id in both directions, integers first.
std::vector<ordered_row> ordered_rows(shard_view::views shards, const order_query& query);

}  // namespace waggle
