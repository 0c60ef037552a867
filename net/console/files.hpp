#pragma once
// The files of net/console/ui, which embed.py compiles into the program. Constant; any thread.
#include <span>
#include <string_view>

namespace waggle::console {

struct file {
  std::string_view name;
  std::string_view content_type;
  std::string_view entity_tag;  ///< with its quotes
  std::string_view content;
};

std::span<const file> files();

}  // namespace waggle::console
