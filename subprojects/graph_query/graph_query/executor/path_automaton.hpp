#pragma once
// The pattern of a selective path as a finite automaton, with each condition where it can first be tested. Immutable.
#include <vector>

#include "graph_query/executor/path_groups.hpp"

namespace waggle::graph_query {

struct path_automaton {
  /// A relationship of the pattern, or one of its groups.
  struct segment {
    const relationship_pattern* pattern;
    std::vector<path_hop> hops;
    /// The node after it, which is `no_slot` at the end of the path, and the tests that read nothing else of the path.
    slot exit;
    std::vector<const expression*> exit_tests;
    /// Of a group: what one hop cannot decide.
    std::vector<const expression*> late_tests;
  };

  /// `ends` has the direction, and says which ends are bound. The far end is to pass `end_tests`.
  path_automaton(const path_pattern& pattern, traversal ends, std::vector<const expression*> end_tests);

  const path_pattern& path;
  traversal ends;
  /// In the order of the search.
  std::vector<segment> segments;
  std::vector<const expression*> end_tests;
  /// Those that need a whole path.
  std::vector<const expression*> late_tests;
};

/// For each end node, the shortest paths that the selector asks for.
row_step select_paths(path_automaton automaton);

}  // namespace waggle::graph_query
