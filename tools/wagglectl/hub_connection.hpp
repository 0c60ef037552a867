#pragma once
// Direct calls to HiveHub, with the node's configuration.
#include "config/settings.hpp"
#include "net/hub/hub_probe.hpp"
#include "tools/wagglectl/commands.hpp"

namespace waggle::ctl {

outcome<http_client> connect_to_hub(const hub_settings& hub, int timeout_ms);
/// Adds the headers of the protocol. Any status is a success.
outcome<http_response> send_to_hub(http_client& client, const hub_settings& hub, hub_protocol protocol,
                                   std::string_view method, std::string target, std::string body);
/// Fails if no response comes. The configured protocol is tried first.
outcome<probe_verdict> probe_hub(http_client& client, const hub_settings& hub);
/// What to tell the user of a verdict that names no protocol.
command_failure failure_of_probe(const probe_verdict& verdict);

}  // namespace waggle::ctl
