#pragma once
// The file _node/hub_protocol: the protocol in which this node last spoke to a HiveHub. Blocking.
#include "config/hub_protocol.hpp"
#include "config/settings.hpp"

namespace waggle {

/// Unknown if the file is missing or damaged, or is about another `hub.api_url`.
hub_protocol read_learned_protocol(const settings& config);
/// A failure is only logged: the next start asks HiveHub again.
void keep_learned_protocol(const settings& config, hub_protocol protocol);

}  // namespace waggle
