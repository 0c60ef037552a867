#pragma once
// Points in the order of a payload's numbers or instants, or of their ids; and every live row of a collection. Pure; any thread.
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "storage/json/decoder.hpp"
#include "storage/payload/path.hpp"
#include "storage/shard/shard_view.hpp"

namespace waggle::ops {

using row_visitor = std::function<void(const std::shared_ptr<const row_run>&, const row_fields&)>;

/// Shows every live row of shards that are here, in no order that counts. A row is valid as long as its view.
void each_row(shard_view::views shards, const row_visitor& look);

/// `order_by`: a key, or {key, direction: asc|desc, start_from}.
struct ordering {
  payload_path key;
  bool descending = false;
  std::optional<long double> start_from;
  std::string text;  ///< the JSON that it was read from

  static result<ordering> parse(const json_value& json);
  /// The payload's distinct values from `start_from` on, in this order.
  std::vector<long double> values(std::string_view payload) const;
  /// The payload's value that decides; none: the point has no place in this order.
  std::optional<long double> value(std::string_view payload) const;
  bool before(long double a, long double b) const { return descending ? a > b : a < b; }
};
/// Like `each_row`, but may skip rows that have no place in the order, and all from the first value on that is not `wanted`.
void each_leading_row(shard_view::views shards, const ordering& order, const std::function<bool(long double)>& wanted, const row_visitor& look);
/// As Qdrant tells it: integers as such, instants in microseconds.
std::string order_text(long double value);

}  // namespace waggle::ops
