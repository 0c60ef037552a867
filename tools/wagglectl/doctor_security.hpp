#pragma once
// The checks of `wagglectl doctor` for unsettled accounts and operators.
#include <vector>

#include "tools/wagglectl/api.hpp"
#include "tools/wagglectl/doctor.hpp"

namespace waggle::ctl {

/// The finding of a check whose operator route has failed.
finding not_checked(const std::string& check, const command_failure& why);

/// Appends a fault for each unsettled account and the list of operators.
void examine_security(node_api& api, std::vector<finding>& out);

}  // namespace waggle::ctl
