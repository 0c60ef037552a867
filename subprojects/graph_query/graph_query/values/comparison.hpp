#pragma once
// Cypher's four relations between values: equality, comparability, orderability and equivalence. Pure; any thread.
#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

#include "graph_query/values/value.hpp"

namespace waggle::graph_query {

/// `=`. Empty where the answer is null.
std::optional<bool> equals(const value& a, const value& b);

/// `<` and its kin. Unordered beside NaN, where they are all false; empty where the answer is null.
std::optional<std::partial_ordering> compare(const value& a, const value& b);

/// The total order of ORDER BY and of indexes. What is equivalent in it is one value for DISTINCT and for grouping.
std::weak_ordering order_any(const value& a, const value& b);
inline std::weak_ordering order(const value& a, const value& b) {
  return a.is(value_type::integer) && b.is(value_type::integer) ? a.as_integer() <=> b.as_integer() : order_any(a, b);
}

/// The place of a type in that order. Integers and floats share one.
int rank_of(value_type t);

/// Equal for equivalent values. It differs between processes, so that users cannot prepare collisions.
std::size_t hash_of(const value& v);
std::size_t hash_of(std::span<const value> row);

extern const std::uint64_t hash_seed;
inline std::uint64_t mix_hash(std::uint64_t state, std::uint64_t word) {
  state = (state + hash_seed) * 0x9e3779b97f4a7c15 ^ word;
  state = (state ^ state >> 32) * 0xd6e8feb86659fd93;
  state = (state ^ state >> 32) * 0xd6e8feb86659fd93;
  return state ^ state >> 32;
}

/// The hash and the equality of unordered containers whose keys are values, or rows of them.
struct by_equivalence {
  std::size_t operator()(const value& v) const { return hash_of(v); }
  bool operator()(const value& a, const value& b) const { return std::is_eq(order(a, b)); }
  std::size_t operator()(const value_list& row) const { return hash_of(row); }
  bool operator()(const value_list& a, const value_list& b) const;
};

}  // namespace waggle::graph_query
