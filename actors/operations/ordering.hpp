#pragma once
// Points in the order of a payload's numbers or instants. Pure; any thread.
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "storage/json/decoder.hpp"
#include "storage/payload/path.hpp"
#include "storage/shard/shard_view.hpp"

namespace waggle::ops {

using row_visitor = std::function<void(const std::shared_ptr<const row_run>&, const row_fields&)>;

/// `order_by`: a key, or {key, direction: asc|desc, start_from}.
struct ordering {
  payload_path key;
  bool descending = false;
  std::optional<long double> start_from;
  std::string text;  ///< the JSON that it was read from
  index_type type = index_type::none;  ///< only values of this type count

  static result<ordering> parse(const json_value& json);
  void follow_index(const filter_context& collection) { type = collection.type_for(key, index_use::order); }
  /// The payload's distinct values from `start_from` on, in this order.
  std::vector<long double> values(std::string_view payload) const;
  /// The point's value that decides; none: it has no place in this order.
  std::optional<long double> value(const found_row& point) const;
  bool before(long double a, long double b) const { return descending ? a > b : a < b; }
};
struct scored_point;
/// The first points of shards that are here. `every_value`: a point is listed once per value, as in a scroll.
std::vector<scored_point> ordered_points(shard_view::views shards, const ordering& order, const filter& accept, std::size_t limit, bool every_value);
/// As Qdrant tells it: integers as such, instants in microseconds.
std::string order_text(long double value);

}  // namespace waggle::ops
