#include "actors/operations/ordering.hpp"

#include <algorithm>
#include <cmath>

#include "actors/operations/query_run.hpp"
#include "base/text_out.hpp"
#include "storage/payload/order_key.hpp"
#include "storage/payload/read_counters.hpp"
#include "storage/shard/indexed_values.hpp"
#include "storage/shard/ordered_rows.hpp"

namespace waggle::ops {

std::vector<scored_point> ordered_points(shard_view::views shards, const ordering& order, const filter& accept, std::size_t limit, bool every_value) {
  auto rows = ordered_rows(shards, {order.key, accept, limit, order.descending, order.start_from, every_value, order.type});
  std::vector<scored_point> points;
  points.reserve(rows.size());
  for (auto& one : rows) points.push_back({{std::move(one.owner), one.row}, 1, order_text(one.value)});
  return points;
}

result<ordering> ordering::parse(const json_value& json) {
  const auto key = json.is_object() ? json["key"] : json;
  if (!key.is_string()) return failure::validation("order_by", "must be a key, or an object with one");
  auto path = payload_path::parse(key.as_string(), "order_by");
  if (!path) return path.error();
  ordering o{std::move(*path), false, std::nullopt, json.to_text()};
  if (!json.is_object()) return o;
  for (const std::string name : {"order", "sort", "desc", "descending", "reverse"})
    if (!json[name].missing()) return failure::validation("order_by." + name, "would be ignored; use `direction`: asc or desc");
  if (const auto direction = json["direction"]; !direction.missing()) {
    const auto text = direction.is_string() ? direction.as_string() : "";
    if (text != "asc" && text != "desc") return failure::validation("order_by.direction", "must be asc or desc");
    o.descending = text == "desc";
  }
  if (const auto from = json["start_from"]; !from.missing()) {
    o.start_from = order_key(from);
    if (!o.start_from) return failure::validation("order_by.start_from", "must be a number or a time");
  }
  return o;
}

std::optional<long double> ordering::value(const found_row& point) const {
  if (const auto indexed = indexed_values(point.owner.get(), point.row.seq).at(key)) {
    std::optional<long double> first;
    for (const auto ordinal : indexed->ordinals) {
      const auto n = indexed->column->order_key_of(ordinal, type);
      if (n && !(start_from && before(*n, *start_from)) && (!first || before(*n, *first))) first = n;
    }
    return first;
  }
  const auto all = values(point.row.payload);
  return all.empty() ? std::nullopt : std::optional(all.front());
}

std::vector<long double> ordering::values(std::string_view payload) const {
  if (payload.empty()) return {};
  json_parser parser;
  const auto root = parser.parse(payload);
  if (!root) return {};
  count_payloads_parsed(1);
  auto all = order_keys(*root, key, type);
  if (start_from) std::erase_if(all, [this](long double n) { return before(n, *start_from); });
  std::ranges::sort(all, [this](long double a, long double b) { return before(a, b); });
  all.erase(std::unique(all.begin(), all.end()), all.end());
  return all;
}

std::string order_text(long double value) {
  std::string out;
  if (value == std::floor(value) && std::abs(value) < 9.2e18L)
    append_number(out, static_cast<std::int64_t>(value));
  else
    append_number(out, static_cast<double>(value));
  // Beyond 64 bits, bare digits are no number to a JSON parser that tells integers from floats.
  const auto shown = static_cast<double>(value);
  if ((shown >= 0x1p64 || shown < -0x1p63) && out.find('e') == std::string::npos) out += ".0";
  return out;
}

}  // namespace waggle::ops
