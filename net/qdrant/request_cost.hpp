#pragma once
// What a request takes of a collection's rate limit. It looks at JSON that may be malformed. Pure; any thread.
#include <cstdint>

#include "net/qdrant/members.hpp"

namespace waggle::qdrant {

/// In tokens, at least 1: one for each point that is named, each vector that is searched for, and each condition.
std::uint64_t request_cost(request_kind kind, const json_value& body);

}  // namespace waggle::qdrant
