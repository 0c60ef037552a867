#pragma once
// The metadata that a Markdown file states about itself. Pure; any thread.
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace waggle {

/// Names, each with its value as JSON.
using field_list = std::vector<std::pair<std::string, std::string>>;

/// The scalars and lists of scalars of its YAML or TOML front matter; none if that is invalid. Unless one of them is
/// `title`, that is the `#` heading with which the text begins.
field_list markdown_fields(std::string_view document);

}  // namespace waggle
