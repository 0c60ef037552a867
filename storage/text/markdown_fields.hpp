#pragma once
// The metadata that a Markdown file states about itself. Pure; any thread.
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/error.hpp"

namespace waggle {

/// Names, each with its value as JSON.
using field_list = std::vector<std::pair<std::string, std::string>>;

/// The scalars and lists of scalars of its YAML or TOML front matter. Unless one of them is `title`, that is the `#`
/// heading with which the text begins. PARSE_ERROR names the line at which the front matter is invalid.
result<field_list> markdown_fields(std::string_view document);

}  // namespace waggle
