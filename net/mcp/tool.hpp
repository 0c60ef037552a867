#pragma once
// The table of tools: what each takes, the route it calls, and what it makes of that route's answer. A tool that is not here
// does not exist. tools/list, the checks of arguments and the tests are generated from it. Immutable; any thread.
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
  std::string_view sent_as = {};  ///< the route's name for it; "" = the same
  std::string_view also = {};     ///< another name that is taken; one value of a list, where a list is asked for
  /// Of a list of objects: members that each gets unless it has them; a text stands for {"text": …}.
  std::string_view each_gets = {};
};

enum class source : std::uint8_t {
  answer,    ///< the route's member `from`, "" = of the same name
  from_argument,  ///< what the tool was given first
  fixed,     ///< `from` is JSON
  rows,      ///< the route's list of objects; `rows` says what of each
  group,     ///< an object of the route's members that `rows` names
  first,     ///< the first of the route's list `from`
  is_zero,   ///< whether the route's member `from` is 0
};

/// A member of a tool's answer.
struct output {
  std::string_view name;
  std::string_view schema;
  source how = source::answer;
  std::string_view from = {};
  std::string_view rows = {};  ///< "id score payload=metadata": what is missing is left out; "": each row as it is
};

struct tool {
  std::string_view name;  ///< also the function that a key may be limited to
  std::string_view title;
  std::string_view about;
  char permission;  ///< class of auth.md §5
  bool destroys;    ///< it may delete or overwrite
  bool repeatable;  ///< doing it twice does no more than doing it once
  std::string_view method;
  std::string_view path;  ///< `{name}`: an argument
  std::span<const argument> arguments;
  std::span<const output> answer;
  std::string_view added = {};  ///< members that the route's body gets unless they are given
  /// The route's path when a vector is given instead of a text.
  std::string_view vector_path = {};
  bool uses_graph = false;  ///< a key that is limited to collections cannot call it
};

/// Its route is of class R, and asks for W or D itself when the statement that it is given writes or deletes.
inline bool raises_class(const tool& t) { return t.permission == 'R' && t.destroys; }

/// By name.
std::span<const tool> tool_table();
/// Also by the names of earlier days.
const tool* find_tool(std::string_view name);
/// The answer's rows are a batch's: when none of them worked, the tool has failed.
bool is_batch(const tool& t);

/// The tool as `tools/list` shows it; `structured`: also what it answers (from revision 2025-06-18 on).
const std::string& definition_of(const tool& t, bool structured);
/// Parsed once.
const json_value& input_schema_of(const tool& t);

}  // namespace waggle::mcp
