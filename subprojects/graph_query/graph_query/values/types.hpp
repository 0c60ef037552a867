#pragma once
// The types of Cypher's values, and sets of them. Pure; any thread.
#include <cstdint>
#include <string>
#include <string_view>

namespace waggle::graph_query {

/// From `string` on, the contents are on the heap.
enum class value_type : std::uint8_t {
  null,
  boolean,
  integer,
  floating,
  node,
  relationship,
  string,
  list,
  map,
  path,
  date,
  local_time,
  time,
  local_datetime,
  datetime,
  duration,
  point,
  bytes,
  /// Only among the properties of a record. Reading one gives a list.
  embedding,
};

/// Null belongs to every type and has no bit, so the empty set is the type of the literal `null`.
using type_set = std::uint32_t;

constexpr type_set only(value_type t) { return (type_set{1} << static_cast<unsigned>(t)) >> 1; }

namespace types {
inline constexpr type_set boolean = only(value_type::boolean);
inline constexpr type_set integer = only(value_type::integer);
inline constexpr type_set floating = only(value_type::floating);
inline constexpr type_set node = only(value_type::node);
inline constexpr type_set relationship = only(value_type::relationship);
inline constexpr type_set string = only(value_type::string);
inline constexpr type_set list = only(value_type::list);
inline constexpr type_set map = only(value_type::map);
inline constexpr type_set path = only(value_type::path);
inline constexpr type_set duration = only(value_type::duration);
inline constexpr type_set point = only(value_type::point);
inline constexpr type_set bytes = only(value_type::bytes);
inline constexpr type_set number = integer | floating;
inline constexpr type_set entity = node | relationship;
inline constexpr type_set temporal = only(value_type::date) | only(value_type::local_time) | only(value_type::time) |
                                     only(value_type::local_datetime) | only(value_type::datetime);
/// What a property can be, alone or in a list.
inline constexpr type_set scalar = boolean | number | string | temporal | duration | point;
inline constexpr type_set any = scalar | entity | list | map | path | bytes;
}  // namespace types

std::string_view name_of(value_type t);
/// As in "INTEGER or FLOAT".
std::string names_of(type_set set);

}  // namespace waggle::graph_query
