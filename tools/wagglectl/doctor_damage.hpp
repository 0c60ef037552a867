#pragma once
// The check of `wagglectl doctor` for damaged data.
#include <vector>

#include "tools/wagglectl/api.hpp"
#include "tools/wagglectl/doctor.hpp"

namespace waggle::ctl {

/// Appends a fault for each damage report and each stalled replication group, on any node.
void examine_damage(node_api& api, std::vector<finding>& out);

}  // namespace waggle::ctl
