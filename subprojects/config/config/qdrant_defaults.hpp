#pragma once
// The defaults of a node that stands in for a Qdrant server, which `qdrant.api_key` asks for (ADR 0111). Pure.
#include <map>
#include <string_view>

#include "config/config.hpp"

namespace waggle {

/// Values for those keys that no source has set, by canonical path. None without `qdrant.api_key`.
std::map<std::string_view, config_value> qdrant_defaults(const config& merged);

}  // namespace waggle
