#pragma once
// What to send to a HiveHub that may add up the collections' usage (ADR 0130). It shows a record's vectors but not its
// bytes, so those come from the record's claim. Pure; any thread.
#include <vector>

#include "net/hub/sdk_usage_plan.hpp"

namespace waggle::hub_sdk {

struct increment {
  uuid collection{};
  vector_totals held, amount;
};

/// One per update. Nothing can be taken back, so together they raise the user's sums to `all` at most: a renamed
/// collection is not billed again.
std::vector<increment> plan_increments(const std::vector<usage_update>& updates, const vector_totals& all,
                                       const record_claims& claims);

/// Whether a record shows its last increment in place of the sum, which proves that HiveHub takes totals.
bool shows_replacement(const std::vector<registration>& own, const record_claims& claims);

/// Whether a record that held vectors shows the sum of them and `taken`, an increment that HiveHub has acknowledged.
bool shows_addition(const std::vector<registration>& own, const increment& taken);

}  // namespace waggle::hub_sdk
