#include "tools/wagglectl/import/ignore_rules.hpp"

#include <fnmatch.h>

#include <fstream>
#include <ranges>
#include <span>

#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {

std::vector<std::string> names_in_path(std::string_view path) {
  std::vector<std::string> names;
  for (const auto& name : std::filesystem::path(path).relative_path())
    if (!name.empty()) names.push_back(name.string());
  return names;
}

/// Like a wildcard match, with names for characters: on a mismatch, the last `**` takes one more name.
bool names_match(std::span<const std::string> patterns, std::span<const std::string> names) {
  std::size_t pattern = 0, name = 0, after_stars = 0, taken = 0;
  while (name < names.size()) {
    if (pattern < patterns.size() && patterns[pattern] == "**") {
      after_stars = ++pattern;
      taken = name;
    } else if (pattern < patterns.size() && ::fnmatch(patterns[pattern].c_str(), names[name].c_str(), 0) == 0) {
      ++pattern;
      ++name;
    } else if (after_stars != 0) {
      pattern = after_stars;
      name = ++taken;
    } else {
      return false;
    }
  }
  return pattern == patterns.size();
}

}  // namespace

void ignore_rules::add(const std::filesystem::path& folder, std::string_view line) {
  if (line.ends_with('\r')) line.remove_suffix(1);
  while (line.ends_with(' ') && !line.ends_with("\\ ")) line.remove_suffix(1);
  if (line.starts_with('#')) return;
  rule made{(folder / "").string(), {}, line.starts_with('!'), line.ends_with('/')};
  if (made.keeps) line.remove_prefix(1);
  if (made.needs_folder) line.remove_suffix(1);
  made.names = names_in_path(line);
  if (made.names.empty()) return;
  if (!line.contains('/')) made.names.insert(made.names.begin(), "**");
  rules_.push_back(std::move(made));
}

void ignore_rules::add_file_of(const std::filesystem::path& folder, std::string_view name) {
  const auto path = folder / name;
  if (std::error_code unknown; !std::filesystem::is_regular_file(path, unknown)) return;
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) add(folder, without_bom(line));
}

bool ignore_rules::ignores(const std::filesystem::path& path, bool is_folder) const {
  const std::string_view whole = path.native();
  const rule* split_for = nullptr;
  std::vector<std::string> names;
  for (const auto& one : std::views::reverse(rules_)) {
    if ((one.needs_folder && !is_folder) || !whole.starts_with(one.folder)) continue;
    if (split_for == nullptr || split_for->folder != one.folder) names = names_in_path(whole.substr(one.folder.size()));
    split_for = &one;
    if (names_match(one.names, names)) return !one.keeps;
  }
  return false;
}

}  // namespace waggle::ctl
