#include "storage/schema/on_disk_setting.hpp"

#include <string_view>

namespace waggle {
namespace {

constexpr std::string_view on_disk_suffix = ".on_disk", memory_suffix = ".memory";

bool is_vector_setting(std::string_view key, std::string_view suffix) {
  return (key.starts_with("vectors.") || key.starts_with("named.")) && key.ends_with(suffix);
}

}  // namespace

bool asks_for_disk(const json_value& params) {
  if (!params.is_object()) return false;
  for (const auto [key, stored] : params.as_object()) {
    const json_value value(stored);
    if (is_vector_setting(key, memory_suffix) && value.is_string() && value.as_string() == "cold") return true;
    if (!is_vector_setting(key, on_disk_suffix) || !value.is_bool() || !value.as_bool()) continue;
    // `memory` is the newer setting, and overrides the other.
    const auto memory = std::string(key.substr(0, key.size() - on_disk_suffix.size())).append(memory_suffix);
    if (!params[memory].is_string()) return true;
  }
  return false;
}

void set_on_disk(std::map<std::string, std::string>& params, bool on_disk) {
  std::erase_if(params, [](const auto& param) {
    return is_vector_setting(param.first, on_disk_suffix) || is_vector_setting(param.first, memory_suffix);
  });
  if (on_disk) params["vectors.on_disk"] = "true";
}

}  // namespace waggle
