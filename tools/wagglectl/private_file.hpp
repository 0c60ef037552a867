#pragma once
// Writes a file that only its owner can read, and loses none that is there.
#include <functional>

#include "tools/wagglectl/commands.hpp"

namespace waggle::ctl {

/// Asks before it replaces a file, and does so only when the new one is complete and synced. A pipe or a device is
/// written directly. Returns what `write` does.
outcome<std::uint64_t> save_private_file(command_context& context, const std::string& path,
                                         const std::function<outcome<std::uint64_t>(std::ostream&)>& write);

}  // namespace waggle::ctl
