#pragma once
// Lets commands take a node's name where the REST API takes its number.
#include <string>

#include "tools/wagglectl/api.hpp"

namespace waggle::ctl {

/// Digits are a number and are returned without a request. Anything else must be the name of exactly one member.
outcome<std::string> resolve_node(node_api& api, const std::string& name_or_number);

}  // namespace waggle::ctl
