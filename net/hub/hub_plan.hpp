#pragma once
// The plan that an answer of HiveHub names, in either protocol. Pure; any thread.
#include <optional>
#include <string>
#include <string_view>

namespace waggle {

/// The member `plan` of a JSON body or of its `quota`, spelled as the configuration can: in lowercase, with `_` for
/// other characters. Empty for null; none if it is absent or no text.
std::optional<std::string> read_plan(std::string_view body);

}  // namespace waggle
