#pragma once
// The checks of `wagglectl doctor` for unsettled accounts, operators and the OAuth issuer.
#include <vector>

#include "tools/wagglectl/api.hpp"
#include "tools/wagglectl/doctor.hpp"

namespace waggle::ctl {

/// The finding of a check whose operator route has failed.
finding not_checked(const std::string& check, const command_failure& why);

/// Appends a fault for each unsettled account, the list of operators, and with OAuth the state of its keys.
void examine_security(node_api& api, std::vector<finding>& out);

}  // namespace waggle::ctl
