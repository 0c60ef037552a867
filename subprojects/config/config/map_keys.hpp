#pragma once
// Maps: sections whose entries the operator names, such as `plans`. A row `plans.NAME.vector_count` of the table is a
// key of every entry, so `plans.pro.vector_count` is set, merged and checked like any other. Pure; any thread.
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "config/keys.hpp"

namespace waggle {

/// A key with its row. The two paths differ in a map's entry.
struct named_key {
  std::string path;
  const key_spec* spec = nullptr;
};

/// A path that leads into a map. Its parts need not be valid.
struct map_path {
  std::string_view map, name;
  std::string_view member;  ///< empty for the entry itself

  std::string entry() const { return std::string(map) + "." + std::string(name); }
  /// As the table writes it.
  std::string pattern() const;
};

/// None for a path outside every map, and for a map itself.
std::optional<map_path> split_map_path(std::string_view path);
bool is_config_map(std::string_view path);
bool is_entry_name(std::string_view name);
inline constexpr std::string_view entry_name_rule = "a name has 1 to 64 lowercase letters, digits, '_' or '-'";

/// The row of a key in an entry whose name is valid; nullptr otherwise.
const key_spec* find_map_key(std::string_view path);
std::vector<named_key> keys_of_entry(const map_path& entry);

}  // namespace waggle
