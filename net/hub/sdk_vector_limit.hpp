#pragma once
// HiveHub's SDK leaves open whether `max_vectors` limits the user or each collection (ADR 0130). Pure; any thread.
#include <cstdint>

#include "actors/protocol/hub_quota.hpp"
#include "net/hub/sdk_wire.hpp"

namespace waggle::hub_sdk {

/// The record to validate: one whose count differs from the user's sum, if there is one. `listed` is not empty.
const registration& telling_record(const collection_list& listed);

/// What `current`, the `current_vectors` of that record's validation, shows.
limit_scope scope_shown(const collection_list& listed, std::uint64_t current);

/// Sets the limits on vectors. While the scope is unknown it is the user, which exceeds the plan under neither.
void set_vector_limits(hub_quota& limits, const vector_allowance& allowed, const collection_list& listed,
                       limit_scope scope);

}  // namespace waggle::hub_sdk
