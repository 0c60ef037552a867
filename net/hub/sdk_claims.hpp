#pragma once
// Which of a user's records at HiveHub are this database's. The others belong to collections that are stored elsewhere,
// and are never written (ADR 0130). Pure; any thread.
#include <vector>

#include "net/hub/sdk_wire.hpp"

namespace waggle::hub_sdk {

/// Returns this database's records in the order of `listed`, and adds the new ones to `claims`.
std::vector<registration> claim_records(const hub_totals& totals, const std::vector<registration>& listed,
                                        record_claims& claims);

}  // namespace waggle::hub_sdk
