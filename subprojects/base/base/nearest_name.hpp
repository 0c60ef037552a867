#pragma once
// The known name that a mistyped one most likely means, for error messages. Pure; any thread.
#include <span>
#include <string_view>

namespace waggle {

/// Levenshtein's, in bytes.
std::size_t edit_distance(std::string_view a, std::string_view b);

/// Letter case, `_` and `-` do not count. A name is near if a few edits give it, or if one of the two contains the
/// other, as with `is_dry_run` and `dry_run`. Empty if none is near.
std::string_view nearest_name(std::string_view given, std::span<const std::string_view> known);

}  // namespace waggle
