#pragma once
// The content type with which the Cypher routes read and write PackStream.
#include <string_view>

namespace waggle::bolt {

inline constexpr std::string_view packstream_type = "application/vnd.waggle.packstream";

}  // namespace waggle::bolt
