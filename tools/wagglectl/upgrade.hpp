#pragma once
// `wagglectl upgrade status|finalize|hold|release`, and the check of `wagglectl doctor` that goes with them.
#include "tools/wagglectl/commands.hpp"
#include "tools/wagglectl/doctor.hpp"

namespace CLI {
class App;
}

namespace waggle::ctl {

CLI::App* add_upgrade_commands(CLI::App& app);
/// `command` is what `add_upgrade_commands` returned.
outcome<exit_code> run_upgrade(command_context& context, const CLI::App& command);
finding examine_upgrade(node_api& api);

}  // namespace waggle::ctl
