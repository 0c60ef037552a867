#pragma once
// Catches a mistyped tenant UUID before a command runs. The node cannot refuse one on most routes, because a tenant
// comes into being with the first request for it.
#include "tools/wagglectl/commands.hpp"

namespace CLI {
class App;
}

namespace waggle::ctl {

/// Looks up each tenant that the parsed command line names. An unknown one ends the command with `not_found`, or gives
/// a warning where new tenants are usual. A node that is too old, or a caller who may not ask, gets no check.
outcome<void> check_tenant_arguments(const CLI::App& command, command_context& context, const std::string& path = "");

}  // namespace waggle::ctl
