#pragma once
// Moves a finished export from the node to this machine.
#include <filesystem>
#include <string>

#include "tools/wagglectl/commands.hpp"

namespace waggle::ctl {

/// Creates `directory` for its owner alone, or accepts an empty one.
outcome<void> prepare_export_directory(const std::filesystem::path& directory);
/// `exported`: the node's response to the export. The node's copy is deleted once all files are verified and synced.
outcome<void> download_export(command_context& context, json_value exported, const std::filesystem::path& directory);

}  // namespace waggle::ctl
