#pragma once
// `wagglectl tenant offload|onload|tiers`.
#include <string>

#include "tools/wagglectl/commands.hpp"

namespace waggle::ctl {

/// Waits until the collections have moved, and lists them.
outcome<exit_code> run_tenant_tiers(command_context& context, const std::string& tenant, const std::string& what);

}  // namespace waggle::ctl
