#pragma once
// The configuration of a node, for commands that do what the node does. Reads files and the environment.
#include <string>
#include <utility>
#include <vector>

#include "config/config.hpp"
#include "tools/wagglectl/outcome.hpp"

namespace waggle::ctl {

/// `file` "": config.yml if it is there. `over`: keys and values that win over it; empty values don't.
outcome<settings> node_settings(const std::string& file, const std::vector<std::pair<std::string, std::string>>& over = {});
outcome<config> node_config(const std::string& file, const std::vector<std::pair<std::string, std::string>>& over);

}  // namespace waggle::ctl
