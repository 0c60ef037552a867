// Finds the numbers and times of a column by their order.
#include <algorithm>

#include "base/work_limit.hpp"
#include "storage/payload/order_key.hpp"
#include "storage/payload/value_column.hpp"
#include "storage/payload/value_text.hpp"

namespace waggle {

void value_column::note_floats() {
  for (const auto value : numbers_.values) {
    const auto json = text(value);
    if (value_text::integer_in(json)) continue;
    (value_text::whole_number_in(json) ? whole_floats_ : fractions_) = true;
  }
}

std::optional<long double> value_column::order_key_of(std::uint32_t value, index_type type) const {
  const auto json = text(value);
  if (type == index_type::integer) return value_text::whole_number_in(json);
  if (type != index_type::floating)
    if (const auto time = value_text::time_in(json)) return order_key(*time);
  return type == index_type::datetime ? std::nullopt : value_text::number_in(json);
}

template <class T, class Read>
std::pair<std::uint32_t, std::uint32_t> value_column::find_range(const sorted_range& all, const bounds<T>& range,
                                                                 Read read) const {
  const bounds<T> from{range.gt, range.gte, {}, {}};
  const auto begin = std::partition_point(all.values.begin(), all.values.end(),
                                          [&](std::uint32_t value) { return !from.hold(*read(text(value))); });
  const auto end = std::partition_point(begin, all.values.end(),
                                        [&](std::uint32_t value) { return range.hold(*read(text(value))); });
  return {static_cast<std::uint32_t>(begin - all.values.begin()), static_cast<std::uint32_t>(end - all.values.begin())};
}

std::optional<std::pair<std::uint32_t, std::uint32_t>> value_column::places_within(const sorted_range& all,
                                                                                   const predicate& test) const {
  constexpr std::pair<std::uint32_t, std::uint32_t> none;
  if (const auto* number = std::get_if<in_number_range>(&test))
    return &all == &numbers_ ? find_range(all, number->range, value_text::number_in) : none;
  if (const auto* time = std::get_if<in_time_range>(&test))
    return &all == &times_ ? find_range(all, time->range, value_text::time_in) : none;
  return std::nullopt;
}

bool value_column::select_by(const is_one_of& test, row_collector& out) const {
  for (const auto& wanted : test.set.texts()) select_text(wanted, out);
  if (!whole_floats_) return true;
  for (const auto number : test.set.whole_floats()) {
    work_limit::check();
    const auto [begin, end] = find_range(numbers_, bounds<long double>{{}, number, {}, number}, value_text::number_in);
    for (auto at = begin; at < end; ++at)
      if (const auto value = numbers_.values[at]; !value_text::integer_in(text(value))) select(value, out);
  }
  return true;
}

bool value_column::select_by(const in_number_range& test, row_collector& out) const {
  constexpr std::uint32_t values_per_check = 1024;
  auto [begin, end] = find_range(numbers_, test.range, value_text::number_in);
  if (test.only_whole && fractions_)
    for (auto at = begin; at < end; ++at) {
      if (at % values_per_check == 0) work_limit::check();
      if (value_text::whole_number_in(text(numbers_.values[at]))) continue;
      numbers_.rows.select(numbers_.rows_before(begin), numbers_.rows_before(at), out);
      begin = at + 1;
    }
  numbers_.rows.select(numbers_.rows_before(begin), numbers_.rows_before(end), out);
  return true;
}

bool value_column::select_by(const in_time_range& test, row_collector& out) const {
  const auto [begin, end] = find_range(times_, test.range, value_text::time_in);
  times_.rows.select(times_.rows_before(begin), times_.rows_before(end), out);
  return true;
}

}  // namespace waggle
