#pragma once
// The files below a folder. Any thread.
#include <filesystem>
#include <span>
#include <string>
#include <vector>

#include "base/error.hpp"
#include "tools/wagglectl/import/ignore_rules.hpp"

namespace waggle::ctl {

/// A pattern of `--exclude` for the folder `root`, which the user has named as `typed`.
void add_exclusion(ignore_rules& rules, const std::filesystem::path& root, const std::filesystem::path& typed,
                   const std::string& pattern);

struct folder_files {
  std::vector<std::filesystem::path> files;    ///< sorted
  std::vector<std::filesystem::path> ignored;  ///< files and whole folders that a pattern leaves out
};

/// Without hidden files and folders. Links to folders are not followed, for they can form a cycle. `excluded`: patterns
/// as in a `.gitignore` of that folder. `by_gitignore`: also those in it and below, and above it in its repository.
result<folder_files> walk_folder(const std::filesystem::path& folder, std::span<const std::string> excluded,
                                 bool by_gitignore);

}  // namespace waggle::ctl
