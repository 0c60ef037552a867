#pragma once
// Forking a collection (ADR 0142).
#include <string>

#include "actors/operations/context.hpp"

namespace waggle::ops {

/// Returns when the fork takes reads and writes. After DEADLINE_EXCEEDED it exists, and the node finishes it.
reply<write_outcome> fork_collection(context& c, std::string source, std::string new_name);

}  // namespace waggle::ops
