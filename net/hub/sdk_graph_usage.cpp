#include "net/hub/sdk_graph_usage.hpp"

#include <algorithm>

namespace waggle::hub_sdk {
namespace {

constexpr int mib_shift = 20;

std::uint64_t figure_to_send(std::uint64_t wanted, std::uint64_t held, usage_meaning meaning) {
  return meaning == usage_meaning::totals ? wanted : wanted - std::min(wanted, held);
}

/// False if `after` fits no meaning.
bool observe(usage_meaning& meaning, std::uint64_t before, std::uint64_t sent, std::uint64_t after) {
  if (meaning == usage_meaning::totals || before == 0) return true;
  meaning = after == sent ? usage_meaning::totals : usage_meaning::increments;
  return after == sent || after == before + sent;
}

}  // namespace

graph_totals graph_update(const graph_totals& wanted, const graph_totals& held, const graph_meanings& known) {
  // HiveHub hides the part of a MiB that it holds, so that part would be added with every report.
  const bool exact = known.bytes == usage_meaning::totals ||
                     (held.nodes == 0 && held.bytes == 0 && known.counts != usage_meaning::increments);
  const auto bytes = exact ? wanted.bytes : wanted.bytes >> mib_shift << mib_shift;
  return {figure_to_send(wanted.nodes, held.nodes, known.counts),
          figure_to_send(wanted.relationships, held.relationships, known.counts),
          figure_to_send(bytes, held.bytes, known.bytes)};
}

std::optional<graph_meanings> learn_meanings(graph_meanings known, const graph_totals& before, const graph_totals& sent,
                                             const graph_totals& after) {
  if (!observe(known.counts, before.nodes, sent.nodes, after.nodes)) return std::nullopt;
  // Only the counts' names suggest increments.
  if (known.counts == usage_meaning::totals) known.bytes = usage_meaning::totals;
  if (!observe(known.bytes, before.bytes, sent.bytes, after.bytes)) return std::nullopt;
  return known;
}

}  // namespace waggle::hub_sdk
