#include "tools/wagglectl/node_settings.hpp"

#include "config/config.hpp"

namespace waggle::ctl {

outcome<settings> node_settings(const std::string& file, const std::vector<std::pair<std::string, std::string>>& over) {
  const auto loaded = node_config(file, over);
  if (!loaded) return loaded.error();
  return loaded->settings();
}

outcome<config> node_config(const std::string& file, const std::vector<std::pair<std::string, std::string>>& over) {
  config_sources sources;
  sources.partial = true;
  if (!file.empty()) {
    sources.file = file;
    sources.file_required = true;
  }
  sources.environment = system_environment();
  for (const auto& one : over)
    if (!one.second.empty()) sources.command_line.push_back(one);
  auto loaded = config::load(sources);
  if (loaded) return std::move(*loaded);
  const auto& problems = loaded.error().list;
  return command_failure(exit_code::usage, problems.empty() ? "The configuration can't be read" : to_string(problems.front()),
                         "waggled --check-config names all problems");
}

}  // namespace waggle::ctl
