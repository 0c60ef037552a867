#include "actors/operations/ordering.hpp"

#include <algorithm>
#include <cmath>

#include "base/text_out.hpp"
#include "base/work_limit.hpp"
#include "storage/payload/datetime.hpp"
#include "storage/shard/row_run.hpp"

namespace waggle::ops {
namespace {

std::optional<long double> number_of(const json_value& v) {
  if (std::int64_t i = 0; v.get_int64(i)) return i;
  if (std::uint64_t u = 0; v.get_uint64(u)) return u;
  if (v.is_number()) return v.as_double();
  if (!v.is_string()) return std::nullopt;
  const auto at = parse_instant(v.as_string());
  if (!at) return std::nullopt;
  return static_cast<long double>(at->unix_seconds) * 1'000'000 + at->nanoseconds / 1000;
}

}  // namespace

void each_row(shard_view::views shards, const std::function<void(const std::shared_ptr<const row_run>&, const row_fields&)>& look) {
  constexpr std::size_t rows_kept = 4096;
  for (const auto& view : shards)
    for (const auto& part : view->parts())
      for_each_stretch(*part.rows, part.count, [&](const row_run::stretch& s, std::size_t rows) {
        for (std::size_t i = 0; i < rows; ++i) {
          if (!s.visible(i, view->as_of().value)) continue;
          work_limit::check();
          look(part.rows, part.rows->row(s.first + i));
          // `look` may have seen the vector, and so brought it into memory.
          if (const auto* file = i % rows_kept == rows_kept - 1 ? part.rows->file() : nullptr) file->let_go();
        }
      });
}

result<ordering> ordering::parse(const json_value& json) {
  const auto key = json.is_object() ? json["key"] : json;
  if (!key.is_string()) return failure::validation("order_by", "must be a key, or an object with one");
  auto path = payload_path::parse(key.as_string(), "order_by");
  if (!path) return path.error();
  ordering o{std::move(*path), false, std::nullopt, json.to_text()};
  if (!json.is_object()) return o;
  if (const auto direction = json["direction"]; !direction.missing()) {
    const auto text = direction.is_string() ? direction.as_string() : "";
    if (text != "asc" && text != "desc") return failure::validation("order_by.direction", "must be asc or desc");
    o.descending = text == "desc";
  }
  if (const auto from = json["start_from"]; !from.missing()) {
    o.start_from = number_of(from);
    if (!o.start_from) return failure::validation("order_by.start_from", "must be a number or a time");
  }
  return o;
}

std::optional<long double> ordering::value(std::string_view payload) const {
  const auto all = values(payload);
  return all.empty() ? std::nullopt : std::optional(all.front());
}

std::vector<long double> ordering::values(std::string_view payload) const {
  if (payload.empty()) return {};
  json_parser parser;
  const auto root = parser.parse(payload);
  if (!root) return {};
  std::vector<long double> all;
  const auto take = [&](const json_value& v) {
    const auto n = number_of(v);
    if (!n || (start_from && before(*n, *start_from))) return;
    all.push_back(*n);
  };
  key.any(*root, [&](const json_value& v) {
    take(v);
    if (v.is_array())
      for (const auto element : v.as_array()) take(json_value(element));
    return false;
  });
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
  return out;
}

}  // namespace waggle::ops
