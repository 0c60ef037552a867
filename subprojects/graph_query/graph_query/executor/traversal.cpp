#include "graph_query/executor/traversal.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "graph_query/executor/evaluator.hpp"
#include "graph_query/executor/hash_tables.hpp"
#include "graph_query/executor/read_ahead.hpp"
#include "graph_query/executor/trail_stack.hpp"
#include "graph_query/store/entities.hpp"

namespace waggle::graph_query {
namespace {

std::span<const value> relationships_in(const value& v) {
  return v.is(value_type::list) ? std::span<const value>(v.as_list()) : std::span<const value>(&v, 1);
}

entity_parts parts_for(direction way) {
  if (way == direction::both) return parts::outgoing | parts::incoming;
  return way == direction::outgoing ? parts::outgoing : parts::incoming;
}

/// Binds the node, or tests it against the one that is bound.
bool arrive(slot variable, bool is_bound, entity_id node, context& c) {
  if (is_bound) return c.row[variable].id() == node;
  c.row[variable] = value::node(node);
  return true;
}

/// The node at the end of the relationships, if they form a path from `node` in that direction.
std::optional<entity_id> walk(entity_id node, std::span<const value> relationships, direction way, const graph& g) {
  for (const auto& r : relationships) {
    const auto& record = *g.relationship(r.id());
    const bool forward = way != direction::incoming && record.start == node;
    if (!forward && (way == direction::outgoing || record.end != node)) return std::nullopt;
    node = forward ? record.end : record.start;
  }
  return node;
}

bool fit_pattern(std::span<const value> relationships, const traversal& t, context& c) {
  const auto& pattern = *t.pattern;
  id_table seen;
  for (const auto& r : relationships) {
    budget::spend(1 + pattern.types.size());
    if (r.is_null()) return false;
    if (!r.is(value_type::relationship))
      fail_at(pattern.id.at, errors::wrong_type, "A pattern needs a RELATIONSHIP here, but got {}", name_of(r.type()));
    const auto is_its_type = [&](const symbol& type) { return c.token_of(type) == r.relationship_type(); };
    if (!pattern.types.empty() && std::ranges::none_of(pattern.types, is_its_type)) return false;
    if (!c.data.relationship(r.id()) || is_matched(r.id(), t.distinct_from, c)) return false;
    if (relationships.size() > 1 && !seen.insert(r.id()).is_new) return false;
  }
  return relationships.size() >= pattern.min_length && relationships.size() <= pattern.max_length;
}

}  // namespace

bool is_matched(entity_id relationship, const std::vector<slot>& variables, const context& c) {
  for (const auto s : variables) {
    const auto taken = relationships_in(c.row[s]);
    budget::spend(taken.size());
    if (std::ranges::any_of(taken, [&](const value& r) { return r.id() == relationship; })) return true;
  }
  return false;
}

allowed_edges::allowed_edges(const traversal& t, context& c) : t_(t), c_(c), types_(t.pattern->types, c) {
  c.parts_read[t.from] |= parts_for(way_of(false));
}

direction allowed_edges::way_of(bool backward) const {
  return backward == t_.reversed ? t_.pattern->way : opposite(t_.pattern->way);
}

void allowed_edges::look_ahead(std::span<const entity_id> queue, std::size_t next, bool backward) const {
  const auto count = std::min(read_ahead_length, queue.size() - next);
  if (next % read_ahead_length == 0 && count > 1)
    c_.data.prefetch(entity_kind::node, queue.subspan(next, count), parts_for(way_of(backward)));
}

bool allowed_edges::passes(const value& element, bool is_node) const {
  return std::ranges::all_of(t_.filters, [&](const step_filter& filter) {
    if (filter.on_nodes != is_node) return true;
    const auto& q = *filter.quantifier;
    c_.row[q.variable] = element;
    const auto result = evaluate_as(types::boolean, "A condition", q.operand(1), c_);
    return !result.is_null() && result.as_boolean() == (q.kind == expression_kind::all);
  });
}

bool allowed_edges::allows_node(entity_id node) const { return passes(value::node(node), true); }

bool allowed_edges::allows(const edge& e) const {
  return !is_matched(e.relationship, t_.distinct_from, c_) &&
         (t_.filters.empty() ||
          (passes(value::relationship(e.relationship, e.type), false) && allows_node(e.neighbour)));
}

bool allowed_edges::visit(entity_id node, bool backward, function_ref<bool(const edge&)> visitor) const {
  const auto way = way_of(backward);
  if (t_.distinct_from.empty() && t_.filters.empty()) return c_.data.expand(node, way, types_.tokens(), visitor);
  return c_.data.expand(node, way, types_.tokens(), [&](const edge& e) { return !allows(e) || visitor(e); });
}

bool allowed_edges::visit_between(entity_id from, entity_id to, function_ref<bool(const edge&)> visitor) const {
  return c_.data.expand_between(from, to, way_of(false), types_.tokens(),
                                [&](const edge& e) { return !allows(e) || visitor(e); });
}

bool for_each_trail(const traversal& t, std::size_t min_length, std::size_t max_length, context& c,
                    function_ref<bool(std::span<const edge>)> visit) {
  struct candidate {
    edge step;
    std::size_t trail_length;
  };
  if (min_length > max_length) return true;
  const allowed_edges edges(t, c);
  std::vector<candidate> pending;
  trail_stack trail;
  reservation memory;
  for (auto node = c.row[t.from].id();;) {
    budget::spend();
    const auto length = trail.edges().size();
    if (length >= min_length && !visit(trail.edges())) return false;
    if (length < max_length) {
      const auto first = std::ssize(pending);
      edges.visit(node, false, [&](const edge& e) {
        if (!trail.contains(e.relationship)) pending.push_back({e, length});
        memory.grow_to(pending.capacity() * sizeof(candidate) + length * 3 * sizeof(edge));
        return true;
      });
      std::reverse(pending.begin() + first, pending.end());
    }
    if (pending.empty()) return true;
    trail.cut_to(pending.back().trail_length);
    trail.push(pending.back().step);
    node = pending.back().step.neighbour;
    pending.pop_back();
  }
}

void bind_trail(const traversal& t, std::span<const edge> trail, context& c) {
  value_list relationships;
  relationships.reserve(trail.size());
  for (const auto& e : trail) relationships.push_back(value::relationship(e.relationship, e.type));
  if (t.reversed) std::reverse(relationships.begin(), relationships.end());
  c.row[t.pattern->id.variable] = t.pattern->variable_length ? value::list(std::move(relationships)) : relationships[0];
}

value path_value(const path_pattern& path, const context& c) {
  value_list elements{c.row[path.nodes[0].id.variable]};
  for (const auto& pattern : path.relationships) {
    for (const auto& r : relationships_in(c.row[pattern.id.variable])) {
      const auto& record = *c.data.relationship(r.id());
      const auto next = record.start == elements.back().id() ? record.end : record.start;
      elements.push_back(r);
      elements.push_back(value::node(next));
    }
  }
  return value::path(std::move(elements));
}

row_step expand_into(traversal t) {
  return [t = std::move(t)](context& c, consumer emit) {
    return allowed_edges(t, c).visit_between(c.row[t.from].id(), c.row[t.to].id(), [&](const edge& e) {
      c.row[t.pattern->id.variable] = value::relationship(e.relationship, e.type);
      return emit();
    });
  };
}

row_step expand_once(traversal t) {
  return [t = std::move(t)](context& c, consumer emit) {
    read_ahead nodes(entity_kind::node, t.to, c);
    read_ahead relationships(entity_kind::relationship, t.pattern->id.variable, c);
    std::array<token, read_ahead_length> types{};
    std::size_t waiting = 0;
    const auto emit_waiting = [&] {
      for (const auto type : std::span(types).first(std::exchange(waiting, 0))) {
        c.row[t.to] = value::node(nodes.take());
        c.row[t.pattern->id.variable] = value::relationship(relationships.take(), type);
        if (!emit()) return false;
      }
      return true;
    };
    const auto take_edge = [&](const edge& e) {
      types.at(waiting++) = e.type;
      relationships.add(e.relationship);
      return !nodes.add(e.neighbour) || emit_waiting();
    };
    return allowed_edges(t, c).visit(c.row[t.from].id(), false, take_edge) && emit_waiting();
  };
}

row_step expand_trails(traversal t) {
  return [t = std::move(t)](context& c, consumer emit) {
    const auto start = c.row[t.from].id();
    return for_each_trail(t, t.pattern->min_length, t.pattern->max_length, c, [&](std::span<const edge> trail) {
      if (!arrive(t.to, t.to_is_bound, trail.empty() ? start : trail.back().neighbour, c)) return true;
      if (t.keeps_list) bind_trail(t, trail, c);
      return emit();
    });
  };
}

row_step follow_relationships(traversal t) {
  return [t = std::move(t)](context& c, consumer emit) {
    const auto given = c.row[t.pattern->id.variable];
    if (!given.is_null() && given.is(value_type::list) != t.pattern->variable_length)
      fail_at(t.pattern->id.at, errors::wrong_type, "A pattern needs a {} here, but got {}",
              t.pattern->variable_length ? "LIST" : "RELATIONSHIP", name_of(given.type()));
    const auto relationships = relationships_in(given);
    if (!fit_pattern(relationships, t, c)) return true;
    const auto start_at = [&](entity_id node) {
      const auto end = walk(node, relationships, t.pattern->way, c.data);
      if (!end || !arrive(t.from, t.from_is_bound, node, c)) return true;
      return !arrive(t.to, t.to_is_bound || t.to == t.from, *end, c) || emit();
    };
    if (t.from_is_bound) return start_at(c.row[t.from].id());
    if (relationships.empty())
      return t.to_is_bound ? start_at(c.row[t.to].id()) : c.data.scan(entity_kind::node, start_at);
    const auto& first = *c.data.relationship(relationships[0].id());
    if (t.pattern->way != direction::both)
      return start_at(t.pattern->way == direction::outgoing ? first.start : first.end);
    return start_at(first.start) && (first.end == first.start || start_at(first.end));
  };
}

row_step bind_path(const path_pattern& path) {
  return [&path](context& c, consumer emit) {
    c.row[path.id.variable] = path_value(path, c);
    return emit();
  };
}

row_step require_disjoint(std::vector<slot> left, std::vector<slot> right) {
  return [left = std::move(left), right = std::move(right)](context& c, consumer emit) {
    for (const auto s : left)
      for (const auto& r : relationships_in(c.row[s]))
        if (is_matched(r.id(), right, c)) return true;
    return emit();
  };
}

}  // namespace waggle::graph_query
