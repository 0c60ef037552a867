#pragma once
// A plan that has matched part of a clause's pattern. It tests each predicate as soon as its variables are bound.
// The planner copies it to try alternatives. One thread.
#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "graph_query/executor/traversal.hpp"
#include "graph_query/planner/access_paths.hpp"
#include "graph_query/planner/plan_builder.hpp"

namespace waggle::graph_query {

/// A clause's paths as one graph.
struct pattern_graph {
  struct link {
    const path_pattern* path;
    const relationship_pattern* pattern;
    const identifier* left;
    const identifier* right;
  };

  pattern_graph(const match_clause& match, const std::vector<slot>& introduced, duplicates rows);
  pattern_graph(const pattern_graph&) = delete;
  pattern_graph& operator=(const pattern_graph&) = delete;

  const match_clause& clause;
  std::set<slot> own;
  /// Whether anything can tell how often a row is matched.
  bool counts_rows;
  /// Each once.
  std::vector<const identifier*> nodes;
  /// A selective path is one link between its ends. `shortestPath` is searched last, between nodes that are bound.
  std::vector<link> links, shortest;
  std::vector<predicate> predicates;
  std::map<slot, std::vector<const predicate*>> predicates_by_slot;

  const std::vector<const predicate*>& predicates_on(slot variable) const;
};

class partial_match {
 public:
  /// An `isolated` one reads nothing of the incoming row, so that it can be the build side of a hash join.
  partial_match(const pattern_graph& pattern, plan_builder plan, bool isolated);

  const plan_builder& plan() const { return plan_; }

  bool has_expanded() const { return !matched_.empty(); }
  /// The nodes and single relationships that are not bound yet.
  std::vector<sought_element> unbound() const;
  std::optional<access_path> access_path_to(const sought_element& element) const;
  /// Finds the element, and then everything that is connected to it.
  void start_at(const sought_element& element, const access_path& path);
  /// False if no equality connects the two.
  bool join(const partial_match& build);
  /// For a match without unbound nodes: adds the shortest paths and the remaining predicates.
  void finish();

 private:
  enum class progress : std::uint8_t { pending, counted, tested };

  progress& progress_of(const predicate& p) {
    return progress_[static_cast<std::size_t>(&p - pattern_->predicates.data())];
  }
  bool is_bound(slot variable) const {
    return pattern_->own.contains(variable) ? bound_.contains(variable) : !isolated_;
  }
  bool are_bound(const std::vector<slot>& variables) const;
  double nodes_like(const identifier& node) const;
  bool is_worth_a_scan(const pattern_graph::link& link) const;
  double fan_out(const pattern_graph::link& link, bool reversed) const;
  std::vector<slot> rivals_of(const relationship_pattern& r) const;
  std::vector<step_filter> step_filters(const pattern_graph::link& link);
  traversal traversal_of(const pattern_graph::link& link, bool reversed);

  void test_predicates(bool volatile_too = false);
  void bind_complete_paths();
  void expand(const pattern_graph::link& link, bool reversed);
  bool can_expand(const pattern_graph::link& link) const;
  void select_paths(const pattern_graph::link& link, bool reversed);
  void expand_connected();
  void search_shortest(const pattern_graph::link& link);

  const pattern_graph* pattern_;
  plan_builder plan_;
  bool isolated_;
  std::set<slot> bound_;
  std::vector<const relationship_pattern*> matched_;
  std::vector<progress> progress_;
};

}  // namespace waggle::graph_query
