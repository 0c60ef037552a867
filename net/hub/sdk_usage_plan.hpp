#pragma once
// Distributes a tenant's totals over HiveHub's records of its collections (ADR 0086). Pure; any thread.
#include "net/hub/sdk_wire.hpp"

namespace waggle::hub_sdk {

struct usage_update {
  uuid collection{};
  vector_totals totals;
  std::uint64_t listed = 0;  ///< the vectors that the record has now
  bool vacant = false;       ///< it has no collection, and carries nothing
};

std::vector<std::string> unregistered_names(const hub_totals& totals, const std::vector<registration>& registered);

/// One update per record, which add up to `totals.all`. A record gets the totals of the collection with its name, or
/// zero. What remains goes to a record without a collection, or else to the first. Updates that grow come last, so
/// that HiveHub never sees a vector twice.
std::vector<usage_update> plan_usage(const hub_totals& totals, const std::vector<registration>& registered);

}  // namespace waggle::hub_sdk
