#pragma once
// Decides which commands may run with --dry-run.
#include <string>

#include "tools/wagglectl/outcome.hpp"

namespace CLI {
class App;
}

namespace waggle::ctl {

/// Fails with a usage error unless the parsed command is read-only or previews its changes.
/// `path` names `command`, such as "backup restore", and is empty for the program itself.
outcome<void> check_dry_run(const CLI::App& command, const std::string& path = {});

}  // namespace waggle::ctl
