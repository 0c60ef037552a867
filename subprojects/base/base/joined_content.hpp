#pragma once
// The payload key by which an import and the node agree on a joined `content`.
#include <string_view>

namespace waggle {

/// Holds the CRC-32C of a `content` that is only a copy of the text fields. They may have changed since.
inline constexpr std::string_view joined_content_mark = "joined_crc32c";

}  // namespace waggle
