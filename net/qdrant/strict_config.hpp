#pragma once
// Validates a collection's `strict_mode_config`. Any thread.
#include "storage/schema/strict_limits.hpp"

namespace waggle::qdrant {

/// For the whole setting as it is to be stored. NOT_IMPLEMENTED if it is enabled with a limit that is not enforced.
result<void> check_strict_mode_config(const json_value& config);

}  // namespace waggle::qdrant
