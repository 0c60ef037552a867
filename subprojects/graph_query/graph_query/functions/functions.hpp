#pragma once
// The built-in functions, as tables that the binder checks calls against and the evaluator calls into. Immutable.
#include <array>
#include <cstdint>
#include <optional>
#include <random>
#include <span>
#include <string_view>

#include "graph_query/store/graph.hpp"
#include "graph_query/values/regex.hpp"
#include "graph_query/values/value.hpp"

namespace waggle::graph_query {

/// What functions can see of one run.
struct environment {
  const graph& data;
  /// When the transaction and the statement began, in nanoseconds since 1970.
  std::int64_t transaction_time = 0;
  std::int64_t statement_time = 0;
  /// Seeded on first use.
  std::optional<std::mt19937_64> generator;
  regex_cache regexes;

  std::uint64_t random();
};

/// The arguments have the declared types.
struct invocation {
  std::span<const value> arguments;
  environment& env;

  const value& operator[](std::size_t i) const { return arguments[i]; }
  std::size_t size() const { return arguments.size(); }
  /// Whether an optional argument is there, and not null.
  bool has(std::size_t i) const { return i < size() && !arguments[i].is_null(); }
};

enum class behaviour : std::uint8_t {
  /// A null argument makes the result null, without a call.
  strict,
  takes_null,
  /// Strict, and two calls may differ.
  varies,
};

struct function {
  static constexpr std::size_t parameters_max = 5;

  std::string_view name;
  /// 0 ends the list.
  std::array<type_set, parameters_max> parameters;
  type_set result;
  value (*call)(const invocation&);
  /// How many of the last parameters may be left out.
  std::uint8_t optional = 0;
  behaviour nulls = behaviour::strict;

  std::size_t parameter_count() const;
};

/// In any letter case; null if there is none.
const function* find_function(std::string_view name);

/// All tables, which follow.
std::array<std::span<const function>, 11> function_tables();
std::span<const function> apoc_collection_functions();
std::span<const function> apoc_date_functions();
std::span<const function> apoc_map_functions();
std::span<const function> apoc_text_functions();
std::span<const function> spatial_functions();
std::span<const function> conversion_functions();
std::span<const function> graph_functions();
std::span<const function> list_functions();
std::span<const function> math_functions();
std::span<const function> string_functions();
std::span<const function> temporal_functions();

}  // namespace waggle::graph_query
