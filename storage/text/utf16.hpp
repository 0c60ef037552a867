#pragma once
// Text files that Windows saves as "Unicode". Pure; any thread.
#include <optional>
#include <string>
#include <string_view>

namespace waggle {

/// None unless the bytes are valid UTF-16 with a byte order mark.
std::optional<std::string> marked_utf16_as_utf8(std::string_view bytes);

}  // namespace waggle
