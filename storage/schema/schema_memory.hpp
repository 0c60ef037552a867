#pragma once
// Charges parsed schemas to the memory budget (ADR 0107). Records are plain values that know no node, so the budget is
// the process's. Any thread.
#include <cstddef>
#include <memory>

#include "base/memory_budget.hpp"

namespace waggle {

class collection_schema;

/// An estimate of the heap that its indexes, stop words, limits and names take.
std::size_t schema_bytes(const collection_schema& schema);

/// Schemas that are parsed from now on count as `indexes` while they live. Null: they count nowhere.
void charge_schemas_to(std::shared_ptr<memory_budget> budget);

}  // namespace waggle
