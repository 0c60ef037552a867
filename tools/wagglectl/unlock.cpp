#include "tools/wagglectl/unlock.hpp"

#include <filesystem>

#include "config/operator_key.hpp"
#include "storage/seal/guard.hpp"

namespace waggle::ctl {
namespace fs = std::filesystem;

key_ring::source master_key_source(const config& node) {
  return [file = node.text("tenancy.encryption.key_file"), command = node.text("tenancy.encryption.key_command")]() -> result<secret_key> {
    auto bytes = read_operator_key(file, command);
    if (!bytes) return bytes.error();
    const secret_key key(*bytes);
    wipe(*bytes);
    return key;
  };
}

result<void> unlock_data(const config& node, const std::string& data_dir, bool over_clear) {
  auto keys = key_ring::open(data_dir, master_key_source(node), over_clear);
  if (!keys) return keys.error();
  const auto with = node.settings();
  guard_files(with.backup.directory, *keys);
  guard_portable(node.text("backup.cluster_dir"), *keys);
  guard_data(data_dir, std::move(*keys));
  leave_open(with.tenancy.export_dir);
  return {};
}

outcome<config> config_of_node(const std::string& data_dir, config_use use) {
  config_sources sources;
  sources.partial = true;
  sources.environment = system_environment();
  sources.command_line.emplace_back("data_dir", data_dir);
  // The rules for enabling encryption involve settings that the node may have on its command line.
  if (use == config_use::master_key) sources.command_line.emplace_back("tenancy.encryption.enabled", "false");
  auto loaded = config::load(sources);
  if (loaded) return std::move(*loaded);
  const auto& problems = loaded.error().list;
  return command_failure(exit_code::usage, problems.empty() ? "The configuration can't be read" : to_string(problems.front()),
                         "waggled --check-config names all problems");
}

outcome<void> unlock_stopped(const std::string& data_dir) {
  std::error_code unknown;
  if (!fs::exists(key_ring::file_in(fs::path(data_dir) / "_node"), unknown)) return outcome<void>();
  const auto node = config_of_node(data_dir, config_use::master_key);
  if (!node) return node.error();
  if (node->text("tenancy.encryption.key_file").empty() && node->text("tenancy.encryption.key_command").empty())
    return command_failure(exit_code::usage, "The data in '" + data_dir + "' is encrypted",
                           "Configure the master key as for the node: WAGGLE_TENANCY__ENCRYPTION__KEY_FILE, or config.yml");
  const auto open = unlock_data(*node, data_dir);
  if (open) return outcome<void>();
  return command_failure(exit_code::failed, open.error().log_text.empty() ? open.error().message : open.error().log_text);
}

}  // namespace waggle::ctl
