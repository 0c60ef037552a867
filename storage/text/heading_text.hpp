#pragma once
// What a reader sees of a Markdown heading. Pure; any thread.
#include <string>
#include <string_view>

namespace waggle {

/// Without CommonMark's inline markup, link targets and a closing `{#id}`. `title` is one line.
std::string heading_text(std::string_view title);

}  // namespace waggle
