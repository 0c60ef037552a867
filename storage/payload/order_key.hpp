#pragma once
// The number by which `order_by` sorts a value: a number itself, or a datetime in microseconds. Pure; any thread.
#include <optional>
#include <vector>

#include "base/datetime.hpp"
#include "storage/payload/path.hpp"
#include "storage/payload/predicate.hpp"

namespace waggle {

inline long double order_key(const instant& at) {
  const std::int64_t microseconds = at.unix_seconds * 1'000'000 + at.nanoseconds / 1000;
  return static_cast<long double>(microseconds);
}

inline std::optional<long double> order_key(const json_value& value) {
  if (value.is_number()) return exact_number(value);
  const auto at = value.is_string() ? parse_instant(value.as_string()) : std::nullopt;
  return at ? std::optional(order_key(*at)) : std::nullopt;
}

/// Of the values at `path` and the elements of its arrays that an index of this type holds; unsorted, with repeats.
inline std::vector<long double> order_keys(const json_value& payload, const payload_path& path, index_type type) {
  std::vector<long double> keys;
  path.any(payload, [&](const json_value& value) {
    return any_element(value, [&](const json_value& one) {
      if (const auto key = order_key(one); key && is_of_type(one, type)) keys.push_back(*key);
      return false;
    });
  });
  return keys;
}

}  // namespace waggle
