#include "graph_query/executor/path_groups.hpp"

#include <algorithm>
#include <utility>

#include "graph_query/budget.hpp"
#include "graph_query/executor/evaluator.hpp"
#include "graph_query/executor/trail_stack.hpp"

namespace waggle::graph_query {
namespace {

class group_search {
 public:
  group_search(const traversal& t, const std::vector<path_hop>& hops, context& c)
      : t_(t), hops_(hops), c_(c), start_(c.row[t.from].id()) {}

  /// Depth first.
  bool run(consumer emit) {
    for (;;) {
      budget::spend();
      const auto length = trail_.edges().size();
      const auto repetitions = length / hops_.size();
      if (length % hops_.size() == 0 && repetitions >= t_.pattern->min_length && arrive() && !emit()) return false;
      if (repetitions < t_.pattern->max_length) add_candidates();
      if (pending_.empty()) return true;
      trail_.cut_to(pending_.back().trail_length);
      trail_.push(pending_.back().step);
      pending_.pop_back();
    }
  }

 private:
  struct candidate {
    edge step;
    std::size_t trail_length;
  };

  entity_id node_after(std::size_t steps) const { return steps == 0 ? start_ : trail_.edges()[steps - 1].neighbour; }

  void add_candidates() {
    const auto length = trail_.edges().size();
    const auto done = length % hops_.size();
    // A test may read the earlier parts of its repetition.
    for (std::size_t i = 0, step = length - done; i < done; ++i, ++step) {
      const auto& e = trail_.edges()[step];
      c_.row[hops_[i].from] = value::node(node_after(step));
      c_.row[hops_[i].pattern->id.variable] = value::relationship(e.relationship, e.type);
    }
    const auto first = std::ssize(pending_);
    hops_[done].visit(node_after(length), c_, [&](const edge& e) {
      if (!trail_.contains(e.relationship) && !is_matched(e.relationship, t_.distinct_from, c_))
        pending_.push_back({e, length});
      memory_.grow_to(pending_.capacity() * sizeof(candidate) + length * 3 * sizeof(edge));
      return true;
    });
    std::reverse(pending_.begin() + first, pending_.end());
  }

  bool arrive() {
    const auto end = node_after(trail_.edges().size());
    if (t_.to_is_bound && c_.row[t_.to].id() != end) return false;
    c_.row[t_.to] = value::node(end);
    if (!t_.keeps_list && t_.pattern->group->lists.empty()) return true;
    value_list elements{value::node(start_)};
    for (const auto& e : trail_.edges())
      elements.insert(elements.end(), {value::relationship(e.relationship, e.type), value::node(e.neighbour)});
    if (t_.reversed) std::ranges::reverse(elements);
    bind_repetitions(*t_.pattern, elements, c_);
    return true;
  }

  const traversal& t_;
  const std::vector<path_hop>& hops_;
  context& c_;
  entity_id start_;
  trail_stack trail_;
  std::vector<candidate> pending_;
  reservation memory_;
};

}  // namespace

bool path_hop::visit(entity_id node, context& c, function_ref<bool(const edge&)> visitor) const {
  if (from != no_slot) c.row[from] = value::node(node);
  return c.data.expand(node, way, type_tokens(pattern->types, c).tokens(), [&](const edge& e) {
    c.row[pattern->id.variable] = value::relationship(e.relationship, e.type);
    if (to != no_slot) c.row[to] = value::node(e.neighbour);
    return !std::ranges::all_of(tests, [&](const expression* test) { return holds(*test, c); }) || visitor(e);
  });
}

std::vector<path_hop> hops_of(const path_pattern& path, bool reversed) {
  std::vector<path_hop> hops;
  for (std::size_t i = 0; i < path.relationships.size(); ++i) {
    const auto& r = path.relationships[i];
    hops.push_back({&r, reversed ? opposite(r.way) : r.way, path.nodes[reversed ? i + 1 : i].id.variable,
                    path.nodes[reversed ? i : i + 1].id.variable});
  }
  if (reversed) std::ranges::reverse(hops);
  return hops;
}

void bind_repetitions(const relationship_pattern& repeated, std::span<const value> elements, context& c) {
  const auto every = [&](std::size_t first, std::size_t stride) {
    value_list items;
    for (std::size_t start = 0; start + stride < elements.size(); start += stride)
      items.push_back(elements[start + first]);
    return value::list(std::move(items));
  };
  c.row[repeated.id.variable] = every(1, 2);
  for (const auto& list : repeated.group->lists)
    c.row[list.variable] = every(list.element, 2 * repeated.group->path.relationships.size());
}

bool holds_in_each_repetition(const path_group& group, const std::vector<const expression*>& tests,
                              std::span<const value> elements, context& c) {
  const auto& path = group.path;
  const auto stride = 2 * path.relationships.size();
  for (std::size_t start = 0; !tests.empty() && start + stride < elements.size(); start += stride) {
    for (std::size_t i = 0; i <= stride; ++i)
      c.row[(i % 2 == 0 ? path.nodes[i / 2].id : path.relationships[i / 2].id).variable] = elements[start + i];
    if (!std::ranges::all_of(tests, [&](const expression* test) { return holds(*test, c); })) return false;
  }
  return true;
}

row_step expand_group(traversal t) {
  const auto& group = *t.pattern->group;
  auto hops = hops_of(group.path, t.reversed);
  for (const auto& test : group.predicates) {
    const auto reads = free_slots(*test);
    const auto binds_a_read = [&](const path_hop& hop) {
      return std::ranges::binary_search(reads, hop.to) || std::ranges::binary_search(reads, hop.pattern->id.variable);
    };
    std::find_if(hops.rbegin(), hops.rend() - 1, binds_a_read)->tests.push_back(test.get());
  }
  return [t = std::move(t), hops = std::move(hops)](context& c, consumer emit) {
    return group_search(t, hops, c).run(emit);
  };
}

}  // namespace waggle::graph_query
