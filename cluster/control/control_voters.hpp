#pragma once
// Who votes in group 0 (ADR 0121). Every node has its log, but more than five voters would only slow its commits and
// elections. Pure.
#include "cluster/control/cluster_view.hpp"
#include "cluster/control/effects.hpp"

namespace waggle {

inline constexpr std::size_t control_voters_max = 5;

/// For the leader of group 0: the next promotion or demotion, if any. A voter is replaced by promoting its successor
/// first. `led_since_us`: silence from before that does not count.
control_effects choose_control_voters(const cluster_view& now, std::int64_t led_since_us);

}  // namespace waggle
