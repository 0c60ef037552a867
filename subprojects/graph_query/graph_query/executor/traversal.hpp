#pragma once
// Operators that follow relationships. No relationship occurs twice in one match of a clause, shortest paths aside. The
// syntax tree outlives them.
#include <cstddef>
#include <span>
#include <vector>

#include "graph_query/executor/plan.hpp"
#include "graph_query/syntax/clauses.hpp"

namespace waggle::graph_query {

/// A condition on every relationship or node of a path, by which a search gives up early.
struct step_filter {
  /// An `all` or a `none`, whose list is not evaluated.
  const expression* quantifier;
  bool on_nodes;
};

struct traversal {
  const relationship_pattern* pattern = nullptr;
  slot from = no_slot;
  slot to = no_slot;
  /// `from` is the pattern's right node.
  bool reversed = false;
  bool from_is_bound = true;
  bool to_is_bound = false;
  /// Whether anything reads the list of a pattern of variable length.
  bool keeps_list = true;
  /// Relationships, or lists of them, that the clause has matched before.
  std::vector<slot> distinct_from;
  std::vector<step_filter> filters;
};

/// Whether it is in one of the variables, each a relationship or a list of them.
bool is_matched(entity_id relationship, const std::vector<slot>& variables, const context& c);

/// The relationships that a traversal may take in the current row.
class allowed_edges {
 public:
  allowed_edges(const traversal& t, context& c);

  /// `backward` goes from `to` towards `from`.
  bool visit(entity_id node, bool backward, function_ref<bool(const edge&)> visitor) const;
  bool visit_between(entity_id from, entity_id to, function_ref<bool(const edge&)> visitor) const;
  /// Call it before visiting `queue[next]`, to prefetch the relationships of those that follow now and then.
  void look_ahead(std::span<const entity_id> queue, std::size_t next, bool backward) const;
  bool allows_node(entity_id node) const;

 private:
  direction way_of(bool backward) const;
  bool allows(const edge& e) const;
  bool passes(const value& element, bool is_node) const;

  const traversal& t_;
  context& c_;
  type_tokens types_;
};

/// Visits every trail of `min_length` to `max_length` relationships from the row's `from` node, depth first.
bool for_each_trail(const traversal& t, std::size_t min_length, std::size_t max_length, context& c,
                    function_ref<bool(std::span<const edge>)> visit);
/// Puts a trail into the pattern's variable, in the pattern's order.
void bind_trail(const traversal& t, std::span<const edge> trail, context& c);
/// The path of a pattern whose elements are all bound.
value path_value(const path_pattern& path, const context& c);

/// One relationship, to a node that is not bound, and to one that is.
row_step expand_once(traversal t);
row_step expand_into(traversal t);
row_step expand_trails(traversal t);
/// As `expand_trails`, but with one row per end node and without the list. The minimum length is 0 or 1.
row_step expand_reachable(traversal t);
/// For a pattern whose relationship, or list of them, comes from an earlier clause. It is not `reversed`.
row_step follow_relationships(traversal t);
row_step bind_path(const path_pattern& path);
/// Keeps the rows in which the two groups of variables have no relationship in common.
row_step require_disjoint(std::vector<slot> left, std::vector<slot> right);

/// The shortest paths between two bound nodes for which the conditions hold. It binds the path's variable too.
row_step find_shortest_paths(traversal t, const path_pattern& path, std::vector<const expression*> conditions);

}  // namespace waggle::graph_query
