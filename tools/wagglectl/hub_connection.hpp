#pragma once
// Direct calls to HiveHub, with the node's configuration.
#include "config/settings.hpp"
#include "tools/wagglectl/commands.hpp"

namespace waggle::ctl {

outcome<http_client> connect_to_hub(const hub_settings& hub, int timeout_ms);
/// Adds the headers of the configured protocol, and the signature. Any status is a success.
outcome<http_response> send_to_hub(http_client& client, const hub_settings& hub, std::string_view method,
                                   std::string target, std::string body);

}  // namespace waggle::ctl
