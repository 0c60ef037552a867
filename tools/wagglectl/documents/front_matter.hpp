#pragma once
// The YAML front matter of a Markdown file. Pure; any thread.
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace waggle::ctl {

/// The names and the JSON of its scalars and of its lists of scalars. None if it has no valid front matter.
std::vector<std::pair<std::string, std::string>> front_matter_fields(std::string_view document);

}  // namespace waggle::ctl
