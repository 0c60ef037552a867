#include "config/map_keys.hpp"

#include <algorithm>
#include <cstddef>

namespace waggle {
namespace {
constexpr std::string_view name_placeholder = ".NAME.";

std::string_view map_of(const key_spec& key) { return key.path.substr(0, key.path.find(name_placeholder)); }
}  // namespace

std::string map_path::pattern() const { return std::string(map).append(name_placeholder).append(member); }

std::optional<map_path> split_map_path(std::string_view path) {
  for (const auto& key : config_map_keys()) {
    const auto map = map_of(key);
    if (!path.starts_with(map) || !path.substr(map.size()).starts_with('.')) continue;
    const auto rest = path.substr(map.size() + 1);
    const auto dot = rest.find('.');
    return map_path{map, rest.substr(0, dot), dot == std::string_view::npos ? "" : rest.substr(dot + 1)};
  }
  return std::nullopt;
}

bool is_config_map(std::string_view path) {
  return std::ranges::any_of(config_map_keys(), [path](const key_spec& key) { return map_of(key) == path; });
}

bool is_entry_name(std::string_view name) {
  constexpr std::size_t name_bytes_max = 64;
  return !name.empty() && name.size() <= name_bytes_max &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-") == std::string_view::npos;
}

const key_spec* find_map_key(std::string_view path) {
  const auto parts = split_map_path(path);
  if (!parts || !is_entry_name(parts->name)) return nullptr;
  const auto rows = config_map_keys();
  const auto found = std::ranges::find(rows, parts->pattern(), &key_spec::path);
  return found == rows.end() ? nullptr : &*found;
}

std::vector<named_key> keys_of_entry(const map_path& entry) {
  std::vector<named_key> keys;
  for (const auto& key : config_map_keys())
    if (map_of(key) == entry.map)
      keys.push_back({entry.entry().append(key.path.substr(entry.map.size() + name_placeholder.size() - 1)), &key});
  return keys;
}

}  // namespace waggle
