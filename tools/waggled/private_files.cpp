#include "tools/waggled/private_files.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <string>
#include <vector>

#include "base/ids.hpp"
#include "base/log.hpp"
#include "base/uuid.hpp"

namespace waggle {
namespace {
constexpr mode_t group_and_others = S_IRWXG | S_IRWXO;

std::vector<std::filesystem::path> entries_of(const std::filesystem::path& directory) {
  std::vector<std::filesystem::path> entries;
  std::error_code failed;
  for (std::filesystem::directory_iterator it(directory, failed), end; !failed && it != end; it.increment(failed))
    entries.push_back(it->path());
  return entries;
}

bool is_open_to_others(const std::filesystem::path& path) {
  struct stat about{};
  return ::stat(path.c_str(), &about) == 0 && (about.st_mode & group_and_others) != 0;
}

/// These return how many modes they have changed.
std::size_t restrict_mode(const std::filesystem::path& path) {
  struct stat about{};
  if (::stat(path.c_str(), &about) != 0 || about.st_uid != ::geteuid() || (about.st_mode & group_and_others) == 0)
    return 0;
  return ::chmod(path.c_str(), about.st_mode & ~(group_and_others | S_IFMT)) == 0 ? 1 : 0;
}

/// A directory comes after its contents, so a private one is finished, and later starts need not read it.
std::size_t restrict_tree(const std::filesystem::path& root) {
  std::size_t changed = 0;
  std::error_code unknown;
  for (const auto& entry : entries_of(root))
    if (!std::filesystem::is_symlink(entry, unknown) && is_open_to_others(entry)) changed += restrict_tree(entry);
  return changed + restrict_mode(root);
}

bool holds_tenant_data(const std::string& name) {
  tenant_id tenant;
  return name == "hub_backups" || name == "cluster_backups" || parse_uuid(name, tenant.bytes);
}
}  // namespace

void restrict_to_owner(const std::filesystem::path& data_dir) {
  std::size_t changed = 0;
  bool has_other_files = false;
  for (const auto& entry : entries_of(data_dir)) {
    const auto name = entry.filename().string();
    if (name != "_node" && !holds_tenant_data(name))
      has_other_files = has_other_files || name != "lost+found";
    else if (name == "_node" || is_open_to_others(entry))
      changed += restrict_tree(entry);
  }
  if (changed != 0)
    log_event(log_level::warn, "node", "files in the data directory were open to other users, and are private now",
              {{"data_dir", data_dir.string()}, {"files", changed}});
  if (!has_other_files) restrict_mode(data_dir);
}

}  // namespace waggle
