#include "config/home_path.hpp"

#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>

namespace waggle {
namespace {
/// An empty name stands for the user of this process. The result is empty for an unknown user.
std::string home_in_user_database(const std::string& user) {
  std::array<char, 16384> buffer{};
  passwd entry{};
  passwd* found = nullptr;
  const int error = user.empty() ? ::getpwuid_r(::geteuid(), &entry, buffer.data(), buffer.size(), &found)
                                 : ::getpwnam_r(user.c_str(), &entry, buffer.data(), buffer.size(), &found);
  return error == 0 && found != nullptr ? found->pw_dir : "";
}
}  // namespace

result<std::string> expand_home(const std::string& path,
                                const std::vector<std::pair<std::string, std::string>>& environment) {
  std::error_code ignored;
  if (!path.starts_with('~') || std::filesystem::exists(path, ignored)) return path;
  const auto slash = std::min(path.find('/'), path.size());
  const auto user = path.substr(1, slash - 1);
  std::string home;
  for (const auto& [name, value] : environment)
    if (user.empty() && name == "HOME") home = value;
  if (home.empty()) home = home_in_user_database(user);
  if (home.empty())
    return failure(ec::validation_error,
                   "no home directory is known for '" + path.substr(0, slash) + "'; use an absolute path");
  return home + path.substr(slash);
}

}  // namespace waggle
