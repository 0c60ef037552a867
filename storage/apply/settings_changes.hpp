#pragma once
// The operations that give the copy of a collection its source's settings. Pure; any thread.
#include <vector>

#include "storage/apply/fwd.hpp"
#include "storage/log/operation.hpp"

namespace waggle {

/// Declares the source's named vectors, in the place of any with another layout.
change_vectors_op vector_declarations(const vector_schema& copy, const vector_schema& source);
/// All that can be changed, but for the next.
std::vector<operation> settings_changes(const collection_record& copy, const collection_record& source);
/// Drops the named vectors that the source does not declare.
std::vector<operation> surplus_vectors(const vector_schema& copy, const vector_schema& source);

}  // namespace waggle
