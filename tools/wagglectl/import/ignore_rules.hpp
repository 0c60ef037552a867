#pragma once
// Patterns in the syntax of gitignore(5). One thread at a time.
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace waggle::ctl {

class ignore_rules {
 public:
  /// `line` holds for the paths below `folder`, and overrides earlier ones. All paths are absolute and normal.
  void add(const std::filesystem::path& folder, std::string_view line);
  /// The lines of that file of the folder, if it has one.
  void add_file_of(const std::filesystem::path& folder, std::string_view name = ".gitignore");
  /// It looks at this path alone, not at the folders above it.
  bool ignores(const std::filesystem::path& path, bool is_folder) const;

 private:
  struct rule {
    std::string folder;              ///< ends with '/'
    std::vector<std::string> names;  ///< a pattern for each part of the path; `**` stands for any number
    bool keeps = false, needs_folder = false;
  };
  std::vector<rule> rules_;
};

}  // namespace waggle::ctl
