#pragma once
// Declaring and dropping a collection's vectors (ADR 0076). Both return the operation id.
#include "actors/operations/queries.hpp"

namespace waggle::ops {

/// Nothing changes if the name has that layout already; CONFLICT if it has another.
reply<std::uint64_t> declare_vector(context& c, const open_collection& in, vector_space space);

/// Removes the name from the collection, then its vectors from all points. A repeated call finishes an interrupted one.
reply<std::uint64_t> drop_vector(context& c, const open_collection& in, const std::string& name);

}  // namespace waggle::ops
