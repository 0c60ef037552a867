#pragma once
// The check before a node raises data below `format_gate::oldest` (ADR 0095). It writes nothing. Blocking; for the
// start.
#include "base/error.hpp"

namespace waggle {

struct settings;

/// CONFLICT if the data is below the floor and another member runs an earlier release. A member that does not answer
/// counts as stopped.
result<void> check_cluster_is_stopped(const settings& config);

}  // namespace waggle
