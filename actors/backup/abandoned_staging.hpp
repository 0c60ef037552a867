#pragma once
// Finds the staging collections that a backup job may clear away. Blocking.
#include <vector>

#include "actors/client/node_records.hpp"
#include "base/tenant_context.hpp"

namespace waggle {

/// All of the tenant's, except those that the record of a running migration, clone or transfer names. The caller holds
/// the tenant's backup slot, so no other restore or upload owns one.
result<std::vector<collection_record>> abandoned_staging(const kv_store& kv, const node_records& records,
                                                         const tenant_context& owner);

}  // namespace waggle
