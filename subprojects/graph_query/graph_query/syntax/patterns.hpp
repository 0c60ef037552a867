#pragma once
// The patterns of a statement's syntax tree. The members after a blank line are the binder's.
// Immutable once the statement is compiled.
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "graph_query/store/graph.hpp"
#include "graph_query/syntax/expression.hpp"

namespace waggle::graph_query {

/// A variable where it is declared or named. The name is empty for an anonymous one.
struct identifier {
  std::string name;
  offset at = 0;

  slot variable = no_slot;
  /// It had a value before this place.
  bool was_bound = false;
};

struct node_pattern {
  identifier id;
  /// Each may be null. `labels` is the test of a `has_labels`.
  expression_ptr labels, properties, where;
};

inline constexpr std::size_t unbounded = SIZE_MAX;

struct path_group;

struct relationship_pattern : node_pattern {
  direction way = direction::both;
  /// Its variable is then a list.
  bool variable_length = false;
  std::size_t min_length = 1;
  std::size_t max_length = 1;
  /// For a quantified pattern. The lengths then count its repetitions, and the variable lists all their relationships.
  std::shared_ptr<path_group> group;

  /// The types that it matches, if `labels` only lists alternatives.
  std::vector<symbol> types;
};

enum class path_selector : std::uint8_t {
  every,
  /// The functions `shortestPath` and `allShortestPaths`.
  shortest,
  all_shortest,
  /// `SHORTEST k` and `SHORTEST k GROUPS`, and what stands for them, such as ANY.
  shortest_paths,
  shortest_groups,
};

struct path_pattern {
  identifier id;
  path_selector selector = path_selector::every;
  std::vector<node_pattern> nodes;
  /// The relationship at index i joins the nodes i and i + 1.
  std::vector<relationship_pattern> relationships;
  /// The k of SHORTEST.
  std::uint64_t wanted = 1;
  /// The name and the condition inside parentheses around the whole pattern.
  identifier inner_id;
  expression_ptr where;

  /// Of a selective path: the variables that its search binds between its ends, and the conditions that read them.
  std::vector<slot> interior;
  std::vector<expression_ptr> predicates;

  bool is_selective() const { return selector >= path_selector::shortest_paths; }
};

/// The part of a quantified pattern that repeats. It has a fixed length.
struct path_group {
  path_pattern path;

  /// What holds in each repetition, and the variables from outside that this reads.
  std::vector<expression_ptr> predicates;
  std::vector<slot> outer_reads;
  /// Outside, a variable lists what it was in each repetition.
  struct list {
    slot variable;
    /// Nodes and relationships are counted alike.
    std::size_t element;
  };
  std::vector<list> lists;
};

}  // namespace waggle::graph_query
