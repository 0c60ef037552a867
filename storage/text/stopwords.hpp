#pragma once
// The built-in stopword lists. Pure; any thread.
#include <span>
#include <string_view>

namespace waggle {

struct stopword_list {
  std::string_view language;  ///< its English name, in lowercase
  std::string_view words;     ///< in lowercase, between spaces
};

std::span<const stopword_list> stopword_lists();

}  // namespace waggle
