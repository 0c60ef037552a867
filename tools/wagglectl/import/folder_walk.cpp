#include "tools/wagglectl/import/folder_walk.hpp"

#include <algorithm>
#include <ranges>

namespace waggle::ctl {
namespace {
namespace fs = std::filesystem;

/// The folder, and those above it up to the top of its repository.
std::vector<fs::path> folders_with_rules(const fs::path& folder) {
  std::vector<fs::path> folders{folder};
  for (std::error_code unknown; !fs::exists(folders.back() / ".git", unknown);) {
    if (!folders.back().has_relative_path()) return {folder};
    folders.push_back(folders.back().parent_path());
  }
  return folders;
}

}  // namespace

void add_exclusion(ignore_rules& rules, const fs::path& root, const fs::path& typed, const std::string& pattern) {
  rules.add(root, pattern.starts_with("./") ? pattern.substr(1) : pattern);
  // A shell completes the path from the working directory.
  const auto start = (typed / "").lexically_normal().string(), path = fs::path(pattern).lexically_normal().string();
  if (!start.empty() && path.starts_with(start)) rules.add(root, path.substr(start.size() - 1));
}

result<folder_files> walk_folder(const fs::path& folder, std::span<const std::string> excluded, bool by_gitignore) {
  std::error_code error, unknown;
  const auto root = fs::canonical(folder, unknown);
  ignore_rules own, git;
  for (const auto& pattern : excluded) add_exclusion(own, root, folder, pattern);
  const auto above = by_gitignore ? folders_with_rules(root) : std::vector<fs::path>();
  if (!above.empty()) git.add_file_of(above.back(), ".git/info/exclude");
  for (const auto& one : std::views::reverse(above)) git.add_file_of(one);

  folder_files found;
  for (fs::recursive_directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
    const auto path = root / at->path().lexically_relative(folder);
    const bool is_folder = at->is_directory(unknown);
    if (path.filename().string().starts_with('.')) {
      at.disable_recursion_pending();
    } else if (own.ignores(path, is_folder) || git.ignores(path, is_folder)) {
      at.disable_recursion_pending();
      found.ignored.push_back(at->path());
    } else if (at->is_regular_file(unknown)) {
      found.files.push_back(at->path());
    } else if (is_folder && by_gitignore) {
      git.add_file_of(path);
    }
  }
  if (error) return failure(ec::io_error, "Cannot read all of " + folder.string() + ": " + error.message());
  std::ranges::sort(found.files);
  std::ranges::sort(found.ignored);
  return found;
}

}  // namespace waggle::ctl
