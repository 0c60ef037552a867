#include "actors/operations/ordering.hpp"

#include <algorithm>
#include <cmath>

#include "base/text_out.hpp"
#include "base/work_limit.hpp"
#include "storage/payload/datetime.hpp"
#include "storage/shard/ranking.hpp"
#include "storage/shard/value_order.hpp"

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

void each_row_of(const searched_part& part, const row_visitor& look) {
  constexpr std::size_t rows_kept = 4096;
  part.for_each_visible([&](std::uint32_t number) {
    work_limit::check();
    look(part.part->rows, part.rows().row(number));
    // `look` may have seen the vector, and so brought it into memory.
    if (const auto* file = number % rows_kept == rows_kept - 1 ? part.rows().file() : nullptr) file->let_go();
  });
}

/// Null if the part has to be scanned. Only a page with `start_from` pays for sorting: most first pages have no second.
std::shared_ptr<const value_order> sorted_values(const searched_part& part, const ordering& order, work_limit::time_point until) {
  constexpr std::size_t sorted_rows_min = 1024;
  const auto* sealed = part.rows().as_sealed();
  if (!sealed || part.count() < sorted_rows_min) return nullptr;
  const auto sorted = sealed->value_orders().find(order.key, order.start_from.has_value());
  if (sorted && order.start_from) {
    const ordering whole{order.key, false, std::nullopt, {}};
    sorted->build([&](std::size_t number) { return whole.values(sealed->row(number).payload); }, until);
  }
  if (!sorted || !sorted->complete()) return nullptr;
  return sorted;
}

/// Reads a sorted segment in the direction of an ordering, from its `start_from` on.
class value_cursor {
 public:
  value_cursor(searched_part part, std::shared_ptr<const value_order> sorted, const ordering& order)
      : part_(std::move(part)), sorted_(std::move(sorted)), rest_(sorted_->entries()), descending_(order.descending), shown_(part_.count()) {
    if (!order.start_from) return;
    const auto below = [&](const value_order::entry& e) { return descending_ ? e.value() <= *order.start_from : e.value() < *order.start_from; };
    const auto split = static_cast<std::size_t>(std::partition_point(rest_.begin(), rest_.end(), below) - rest_.begin());
    rest_ = descending_ ? rest_.first(split) : rest_.subspan(split);
  }

  bool done() const { return rest_.empty(); }
  const value_order::entry& head() const { return descending_ ? rest_.back() : rest_.front(); }
  /// Shows the head's row, unless it is deleted or an earlier value has shown it.
  void advance(const row_visitor& look) {
    const auto number = head().row;
    rest_ = descending_ ? rest_.first(rest_.size() - 1) : rest_.subspan(1);
    if (shown_[number] || !part_.visible(number)) return;
    shown_[number] = true;
    look(part_.part->rows, part_.rows().row(number));
  }

 private:
  searched_part part_;
  std::shared_ptr<const value_order> sorted_;
  std::span<const value_order::entry> rest_;
  bool descending_;
  std::vector<bool> shown_;
};

}  // namespace

void each_row(shard_view::views shards, const row_visitor& look) {
  for (const auto& view : shards)
    for (const auto& part : view->parts()) each_row_of({&part, view->as_of().value}, look);
}

void each_leading_row(shard_view::views shards, const ordering& order, const std::function<bool(long double)>& wanted, const row_visitor& look) {
  // Segments that are still unsorted after this time are scanned.
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(1);
  std::vector<value_cursor> cursors;
  for (const auto& view : shards)
    for (const auto& one : view->parts()) {
      const searched_part part{&one, view->as_of().value};
      if (auto sorted = sorted_values(part, order, until))
        cursors.emplace_back(part, std::move(sorted), order);
      else
        each_row_of(part, look);
    }
  std::erase_if(cursors, [](const value_cursor& cursor) { return cursor.done(); });
  const auto later = [&](const value_cursor& a, const value_cursor& b) { return order.before(b.head().value(), a.head().value()); };
  std::make_heap(cursors.begin(), cursors.end(), later);
  while (!cursors.empty() && wanted(cursors.front().head().value())) {
    work_limit::check();
    std::pop_heap(cursors.begin(), cursors.end(), later);
    cursors.back().advance(look);
    if (cursors.back().done())
      cursors.pop_back();
    else
      std::push_heap(cursors.begin(), cursors.end(), later);
  }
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
