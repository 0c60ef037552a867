#pragma once
// The check of `wagglectl doctor` that HiveHub speaks the configured protocol.
#include "tools/wagglectl/commands.hpp"
#include "tools/wagglectl/doctor.hpp"

namespace waggle::ctl {

/// With the node's configuration it probes HiveHub directly, since a mismatch can lock the operator out of the node.
/// Otherwise it reports what the node has seen. Adds nothing if there is no sign of a HiveHub.
void examine_hub(command_context& context, const std::string& config_file, std::vector<finding>& out);

}  // namespace waggle::ctl
