#include "graph_query/executor/path_automaton.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "graph_query/budget.hpp"

namespace waggle::graph_query {
namespace {

/// Says where a condition belongs by which of the `unknown` variables it reads.
class condition_reads {
 public:
  condition_reads(const expression& test, const std::set<slot>& unknown)
      : reads_(free_slots(test)), is_volatile_(is_volatile(test)) {
    std::erase_if(reads_, [&](slot s) { return !unknown.contains(s); });
  }

  bool are_among(std::initializer_list<slot> known) const {
    budget::spend();
    return !is_volatile_ && std::ranges::all_of(reads_, [&](slot s) { return std::ranges::count(known, s) != 0; });
  }
  bool are_in(const path_hop& hop) const { return are_among({hop.from, hop.pattern->id.variable, hop.to}); }

 private:
  std::vector<slot> reads_;
  bool is_volatile_;
};

void place_group_tests(path_automaton::segment& segment, std::set<slot> unknown) {
  for (const auto& hop : segment.hops) unknown.insert({hop.from, hop.pattern->id.variable, hop.to});
  for (const auto& test : segment.pattern->group->predicates) {
    const condition_reads reads(*test, unknown);
    const auto hop = std::ranges::find_if(segment.hops, [&](const path_hop& h) { return reads.are_in(h); });
    (hop == segment.hops.end() ? segment.late_tests : hop->tests).push_back(test.get());
  }
}

}  // namespace

path_automaton::path_automaton(const path_pattern& pattern, traversal given, std::vector<const expression*> tests)
    : path(pattern), ends(std::move(given)), end_tests(std::move(tests)) {
  std::set<slot> unknown(path.interior.begin(), path.interior.end());
  if (!ends.to_is_bound) unknown.insert(ends.to);
  for (auto& hop : hops_of(path, ends.reversed)) {
    auto& added = segments.emplace_back(segment{hop.pattern, {}, hop.to == ends.to ? no_slot : hop.to});
    if (hop.pattern->group) {
      added.hops = hops_of(hop.pattern->group->path, ends.reversed);
      place_group_tests(added, unknown);
      continue;
    }
    for (auto* node : {&hop.from, &hop.to})
      if (!unknown.contains(*node)) *node = no_slot;
    added.hops.push_back(std::move(hop));
  }
  for (const auto& test : path.predicates) {
    const condition_reads reads(*test, unknown);
    const auto by_node = std::ranges::find_if(segments, [&](const segment& s) { return reads.are_among({s.exit}); });
    const auto by_hop =
        std::ranges::find_if(segments, [&](const segment& s) { return !s.pattern->group && reads.are_in(s.hops[0]); });
    if (by_node != segments.end()) {
      by_node->exit_tests.push_back(test.get());
    } else {
      (by_hop == segments.end() ? late_tests : by_hop->hops[0].tests).push_back(test.get());
    }
  }
}

}  // namespace waggle::graph_query
