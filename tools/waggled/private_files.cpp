#include "tools/waggled/private_files.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include "base/log.hpp"

namespace waggle {

void restore_private_modes(const std::filesystem::path& node_directory) {
  for (const char* name : {"jwt_secret.key", ".root_credentials", "peer.json"}) {
    const auto file = node_directory / name;
    struct stat about{};
    if (::lstat(file.c_str(), &about) != 0 || !S_ISREG(about.st_mode) || about.st_uid != ::geteuid()) continue;
    if ((about.st_mode & (S_IRWXG | S_IRWXO)) != 0 && ::chmod(file.c_str(), about.st_mode & S_IRWXU) == 0)
      log_event(log_level::warn, "node", "a file with a secret was open to others; its mode is restored",
                {{"file", file.string()}});
  }
}

}  // namespace waggle
