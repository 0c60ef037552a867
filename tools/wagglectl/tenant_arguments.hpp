#pragma once
// The arguments that name a tenant. A name is replaced by the tenant's UUID, and a mistyped UUID is caught: the node
// cannot refuse one on most routes, because a tenant comes into being with the first request for it.
#include "tools/wagglectl/commands.hpp"

namespace CLI {
class App;
}

namespace waggle::ctl {

/// Adds `--tenant` to the commands that can act for one. Call it once all commands are there.
void add_tenant_arguments(CLI::App& app);
/// Looks up each tenant that the parsed command line names. An unknown name ends the command with `not_found`. So does
/// an unknown UUID, or it gives a warning where new tenants are usual; a caller who may not ask gets no such check.
outcome<void> resolve_tenant_arguments(CLI::App& app, command_context& context, bool checks_uuids);

}  // namespace waggle::ctl
