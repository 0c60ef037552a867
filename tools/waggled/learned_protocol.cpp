#include "tools/waggled/learned_protocol.hpp"

#include <filesystem>
#include <fstream>
#include <string>

#include "base/log.hpp"
#include "cluster/control/peer_card.hpp"
#include "config/hub_protocol.hpp"
#include "config/settings.hpp"

namespace waggle {
namespace {

std::filesystem::path learned_protocol_path(const settings& config) {
  return std::filesystem::path(config.data_dir) / "_node" / "hub_protocol";
}

std::string learned_protocol_line(const settings& config, hub_protocol protocol) {
  return "1 " + std::string(name_of(protocol)) + " " + config.hub.api_url;
}

}  // namespace

hub_protocol read_learned_protocol(const settings& config) {
  std::ifstream file(learned_protocol_path(config));
  std::string line;
  std::getline(file, line);
  for (const auto protocol : {hub_protocol::paths, hub_protocol::sdk})
    if (line == learned_protocol_line(config, protocol)) return protocol;
  return hub_protocol::unknown;
}

void keep_learned_protocol(const settings& config, hub_protocol protocol) {
  if (read_learned_protocol(config) == protocol) return;
  const auto written = write_file(learned_protocol_path(config), learned_protocol_line(config, protocol) + '\n');
  if (!written)
    log_event(log_level::warn, "hub", "HiveHub's protocol can't be saved; the next start asks again",
              {{"why", written.error().message}});
}

}  // namespace waggle
