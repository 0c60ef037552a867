#pragma once
// The members that a request object declares, and what happens to all others (ADR 0054): another spelling or a synonym
// is renamed, a typo or an unsupported member that would change the result is refused, and the rest is ignored
// and reported (ADR 0112). Pure; any thread.
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/json.hpp"

namespace waggle::rest {

class ignored_members;
struct declared_member;

struct request_shape {
  char permission = 'R';  ///< the route's class, or `written_item`
  std::vector<declared_member> members;
  bool strict = false;   ///< every undeclared name is refused
  bool deletes = false;  ///< an owner among the ignored members is refused
};

struct declared_member {
  std::vector<std::string> names;  ///< all that the handler reads; the first is the documented one
  bool is_boolean = false;
  std::optional<request_shape> nested = std::nullopt;  ///< of its object, or of each object in its array
};

/// The text of `json` with its members renamed, or nothing when no member needs it. VALIDATION_ERROR names a refused
/// member. A request that uses only declared names costs one pass over its keys and no allocation.
result<std::optional<std::string>> normalize_members(json_value json, const request_shape& shape,
                                                     ignored_members* ignored = nullptr);

/// The same rules for a query parameter, but another spelling is refused: a request is routed by its parameters before
/// they are checked. The `value` of a boolean becomes `true` or `false`.
result<void> check_parameter(std::string_view name, std::string& value, const request_shape& shape);

}  // namespace waggle::rest
