#pragma once
// The table of tools: what each takes, the route that it counts as, and what it returns. A tool that is not here
// does not exist. tools/list, the checks of arguments and the tests are generated from it. Immutable; any thread.
#include <map>
#include <span>
#include <string>
#include <string_view>

#include "base/json.hpp"

namespace waggle::mcp {

/// One argument. Those called collection, collection_name or name stand for each other.
struct argument {
  std::string_view name;
  std::string_view schema;  ///< members of its JSON schema
  std::string_view about;
  bool required = false;
  std::string_view read_as = {};  ///< the reader's name for it; "" = the same
  std::string_view also = {};     ///< another name that is taken; one value of a list, where a list is asked for
};

/// A member of a tool's answer.
struct output {
  std::string_view name;
  std::string_view schema;
};

struct tool {
  std::string_view name;  ///< also the function that a key may be limited to
  std::string_view title;
  std::string_view about;
  char permission;  ///< class of auth.md §5
  bool destroys;    ///< it may delete or overwrite
  bool repeatable;  ///< doing it twice does no more than doing it once
  std::string_view method;
  std::string_view path;  ///< as in the route table; `{name}` is the collection
  std::span<const argument> arguments;
  std::span<const output> answer;
  /// The route's path when a vector is given instead of a text.
  std::string_view vector_path = {};
  bool uses_graph = false;  ///< a key that is limited to collections cannot call it
  std::string_view core_function = {};  ///< of a core tool, in place of its name
};

/// `/mcp` and `/mcp?tools=core`.
enum class tool_set : std::uint8_t { all, core };
inline bool is_core(const tool& t) { return !t.core_function.empty(); }
inline std::string_view function_of(const tool& t) { return is_core(t) ? t.core_function : t.name; }

/// Its route is of class R, and asks for W or D itself when the statement that it is given writes or deletes.
inline bool raises_class(const tool& t) { return t.permission == 'R' && t.destroys; }

/// By name.
std::span<const tool> tool_table();
/// Also by the names of earlier days.
const tool* find_tool(std::string_view name);
std::span<const tool> tools_of(tool_set set);
/// The core set falls back to the others, which it does not list.
const tool* find_tool(tool_set set, std::string_view name);

/// `make(tool)` for every tool of both sets.
template <class Make>
auto by_tool(Make make) {
  std::map<const tool*, std::invoke_result_t<Make, const tool&>> made;
  for (const auto set : {tool_set::all, tool_set::core})
    for (const auto& t : tools_of(set)) made.emplace(&t, make(t));
  return made;
}

/// The tool as `tools/list` shows it; `structured`: also what it answers (from revision 2025-06-18 on).
const std::string& definition_of(const tool& t, bool structured);
/// Parsed once.
const json_value& input_schema_of(const tool& t);

}  // namespace waggle::mcp
