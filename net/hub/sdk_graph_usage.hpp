#pragma once
// What to send so that HiveHub holds a graph's totals. Its SDK leaves open whether the figures replace those that
// HiveHub has or are added to them (ADR 0086). Pure; any thread.
#include "actors/protocol/hub_totals.hpp"

namespace waggle::hub_sdk {

struct graph_meanings {
  usage_meaning counts = usage_meaning::unknown, bytes = usage_meaning::unknown;
  bool operator==(const graph_meanings&) const = default;
};

/// `held` is what HiveHub shows, with its bytes in whole MiB. While a meaning is unknown this is the increment, which
/// bills too much under neither.
graph_totals graph_update(const graph_totals& wanted, const graph_totals& held, const graph_meanings& known);

/// Adds what an update has revealed; none if `after` fits no meaning. A figure that was zero reveals nothing. Only
/// `totals` is final, since an update that is not shown yet can look like an increment of zero.
std::optional<graph_meanings> learn_meanings(graph_meanings known, const graph_totals& before, const graph_totals& sent,
                                             const graph_totals& after);

}  // namespace waggle::hub_sdk
