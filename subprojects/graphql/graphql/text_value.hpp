#pragma once
// String literals of a document, decoded. Pure; any thread.
#include <optional>
#include <string>
#include <string_view>

namespace waggle::graphql {

/// `"…"` as it stands in the document; nothing when an escape names no character.
std::optional<std::string> decode_line_text(std::string_view quoted);
/// `"""…"""`: without the indentation that its lines have in common, and without blank lines around.
std::string decode_block_text(std::string_view quoted);

}  // namespace waggle::graphql
