#include "graph_query/values/comparison.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <functional>
#include <random>
#include <tuple>

#include "graph_query/budget.hpp"
#include "graph_query/temporal/duration.hpp"

namespace waggle::graph_query {
namespace {

constexpr double two_to_63 = 0x1p63;

/// Exact: converting the integer to a double would make neighbours above 2^53 equal.
std::partial_ordering compare_mixed(std::int64_t i, double d) {
  if (std::isnan(d)) return std::partial_ordering::unordered;
  if (d >= two_to_63) return std::partial_ordering::less;
  if (d < -two_to_63) return std::partial_ordering::greater;
  const auto whole = static_cast<std::int64_t>(d);
  if (i != whole) return i <=> whole;
  return std::trunc(d) <=> d;
}

std::partial_ordering compare_numbers(const value& a, const value& b) {
  const bool a_is_integer = a.is(value_type::integer);
  const bool b_is_integer = b.is(value_type::integer);
  if (a_is_integer && b_is_integer) return a.as_integer() <=> b.as_integer();
  if (a_is_integer) return compare_mixed(a.as_integer(), b.as_number());
  if (b_is_integer) return 0 <=> compare_mixed(b.as_integer(), a.as_number());
  return a.as_number() <=> b.as_number();
}

std::weak_ordering order_numbers(const value& a, const value& b) {
  const auto result = compare_numbers(a, b);
  if (std::is_lt(result)) return std::weak_ordering::less;
  if (std::is_gt(result)) return std::weak_ordering::greater;
  return std::isnan(a.as_number()) <=> std::isnan(b.as_number());
}

std::weak_ordering order_strings(const std::string& a, const std::string& b) {
  budget::spend_on_bytes(std::min(a.size(), b.size()));
  return a <=> b;
}

std::weak_ordering order_lists(const value_list& a, const value_list& b) {
  for (std::size_t i = 0; i < a.size() && i < b.size(); ++i) {
    budget::spend();
    if (const auto result = order(a[i], b[i]); std::is_neq(result)) return result;
  }
  return a.size() <=> b.size();
}

std::weak_ordering order_maps(const value_map& a, const value_map& b) {
  if (a.size() != b.size()) return a.size() <=> b.size();
  for (std::size_t i = 0; i < a.size(); ++i)
    if (const auto result = order_strings(a[i].first, b[i].first); std::is_neq(result)) return result;
  for (std::size_t i = 0; i < a.size(); ++i)
    if (const auto result = order(a[i].second, b[i].second); std::is_neq(result)) return result;
  return std::weak_ordering::equivalent;
}

/// By the instant, then from west to east, then by the zone's name.
std::weak_ordering order_temporals(const temporal& a, const temporal& b) {
  if (a.instant() != b.instant()) return a.instant() <=> b.instant();
  return std::tie(a.zone.offset_seconds, a.zone.name) <=> std::tie(b.zone.offset_seconds, b.zone.name);
}

std::weak_ordering order_durations(const duration& a, const duration& b) {
  if (average_nanos(a) != average_nanos(b)) return average_nanos(a) <=> average_nanos(b);
  return std::tie(a.months, a.days) <=> std::tie(b.months, b.days);
}

std::weak_ordering order_points(const spatial_point& a, const spatial_point& b) {
  if (a.system().srid != b.system().srid) return a.system().srid <=> b.system().srid;
  const auto [left, right] = std::ranges::mismatch(a.coordinates(), b.coordinates());
  return left == a.coordinates().end() ? std::weak_ordering::equivalent : std::weak_order(*left, *right);
}

/// One unequal pair decides; otherwise one unknown pair makes the answer unknown.
template <class Items, class Equals>
std::optional<bool> all_equal(const Items& a, const Items& b, Equals items_equal) {
  if (a.size() != b.size()) return false;
  bool unknown = false;
  for (std::size_t i = 0; i < a.size(); ++i) {
    budget::spend();
    const std::optional<bool> same = items_equal(a[i], b[i]);
    if (same == false) return false;
    unknown = unknown || !same.has_value();
  }
  return unknown ? std::nullopt : std::optional(true);
}

std::uint64_t random_seed() noexcept { return std::random_device()(); }

std::uint64_t hash_text(const std::string& text) {
  budget::spend_on_bytes(text.size());
  return std::hash<std::string>()(text);
}

/// A whole float hashes as the integer that it equals.
std::uint64_t hash_float(double d) {
  if (std::isnan(d)) return 0;
  if (d == std::trunc(d) && d >= -two_to_63 && d < two_to_63) return static_cast<std::int64_t>(d);
  return std::bit_cast<std::uint64_t>(d);
}

}  // namespace

std::optional<bool> equals(const value& a, const value& b) {
  if (a.is_null() || b.is_null()) return std::nullopt;
  if (a.is_in(types::number) && b.is_in(types::number)) return std::is_eq(compare_numbers(a, b));
  if (a.type() != b.type()) return false;
  if (a.is(value_type::list)) return all_equal(a.as_list(), b.as_list(), equals);
  if (a.is(value_type::map)) {
    return all_equal(a.as_map(), b.as_map(), [](const auto& x, const auto& y) {
      return std::is_eq(order_strings(x.first, y.first)) ? equals(x.second, y.second) : std::optional(false);
    });
  }
  return std::is_eq(order(a, b));
}

std::optional<std::partial_ordering> compare(const value& a, const value& b) {
  if (a.is_in(types::number) && b.is_in(types::number)) return compare_numbers(a, b);
  if (a.type() != b.type()) return std::nullopt;
  if (a.is_in(types::boolean | types::string | types::temporal)) return order(a, b);
  if (!a.is(value_type::list)) return std::nullopt;
  const auto& left = a.as_list();
  const auto& right = b.as_list();
  for (std::size_t i = 0; i < left.size() && i < right.size(); ++i) {
    budget::spend();
    if (const auto result = compare(left[i], right[i]); !result || std::is_neq(*result)) return result;
  }
  return left.size() <=> right.size();
}

int rank_of(value_type t) {
  switch (t) {
    case value_type::map: return 0;
    case value_type::node: return 1;
    case value_type::relationship: return 2;
    case value_type::embedding:
    case value_type::list: return 3;
    case value_type::bytes: return 4;
    case value_type::path: return 5;
    case value_type::point: return 6;
    case value_type::datetime: return 7;
    case value_type::local_datetime: return 8;
    case value_type::date: return 9;
    case value_type::time: return 10;
    case value_type::local_time: return 11;
    case value_type::duration: return 12;
    case value_type::string: return 13;
    case value_type::boolean: return 14;
    case value_type::integer:
    case value_type::floating: return 15;
    case value_type::null: break;
  }
  return 16;
}

std::weak_ordering order_any(const value& a, const value& b) {
  if (a.is_in(types::number) && b.is_in(types::number)) return order_numbers(a, b);
  if (a.type() != b.type()) return rank_of(a.type()) <=> rank_of(b.type());
  switch (a.type()) {
    case value_type::null: return std::weak_ordering::equivalent;
    case value_type::boolean: return a.as_boolean() <=> b.as_boolean();
    case value_type::node:
    case value_type::relationship: return a.id() <=> b.id();
    case value_type::point: return order_points(a.as_point(), b.as_point());
    case value_type::bytes:
    case value_type::string: return order_strings(a.as_string(), b.as_string());
    case value_type::list:
    case value_type::path: return order_lists(a.as_list(), b.as_list());
    case value_type::map: return order_maps(a.as_map(), b.as_map());
    case value_type::duration: return order_durations(a.as_duration(), b.as_duration());
    default: return order_temporals(a.as_temporal(), b.as_temporal());
  }
}

const std::uint64_t hash_seed = random_seed();

std::size_t hash_of(const value& v) {
  const auto rank = static_cast<std::uint64_t>(rank_of(v.type()));
  switch (v.type()) {
    case value_type::null: return rank;
    case value_type::boolean: return mix_hash(rank, v.as_boolean() ? 1 : 0);
    case value_type::integer: return mix_hash(rank, v.as_integer());
    case value_type::floating: return mix_hash(rank, hash_float(v.as_number()));
    case value_type::node:
    case value_type::relationship: return mix_hash(rank, v.id());
    case value_type::point: {
      auto state = rank;
      for (const auto coordinate : v.as_point().coordinates()) state = mix_hash(state, hash_float(coordinate));
      return state;
    }
    case value_type::bytes:
    case value_type::string: return mix_hash(rank, hash_text(v.as_string()));
    case value_type::list:
    case value_type::path: return mix_hash(rank, hash_of(v.as_list()));
    case value_type::map: {
      auto state = rank;
      for (const auto& [key, item] : v.as_map()) state = mix_hash(mix_hash(state, hash_text(key)), hash_of(item));
      return state;
    }
    case value_type::duration: return mix_hash(rank, static_cast<std::uint64_t>(average_nanos(v.as_duration())));
    default: return mix_hash(rank, static_cast<std::uint64_t>(v.as_temporal().instant()));
  }
}

std::size_t hash_of(std::span<const value> row) {
  budget::spend(row.size());
  std::uint64_t state = 0;
  for (const auto& item : row) state = mix_hash(state, hash_of(item));
  return state;
}

bool by_equivalence::operator()(const value_list& a, const value_list& b) const {
  return std::is_eq(order_lists(a, b));
}

}  // namespace waggle::graph_query
