#pragma once
// Pure; any thread.
#include <string>
#include <string_view>

namespace waggle {

/// The text with an ellipsis for the data of each base64 `data:` URI that has 256 characters or more.
std::string without_inline_data(std::string_view text);

}  // namespace waggle
