#include "graph_query/planner/partial_match.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "graph_query/executor/path_automaton.hpp"
#include "graph_query/executor/rows.hpp"
#include "graph_query/planner/estimates.hpp"
#include "graph_query/values/printing.hpp"

namespace waggle::graph_query {
namespace {

std::string link_text(const pattern_graph::link& link, bool reversed) {
  const auto& r = *link.pattern;
  auto inside = r.id.name.empty() ? std::string() : quoted_name(r.id.name);
  for (const auto& type : r.types) inside += (&type == r.types.data() ? ":" : "|") + quoted_name(type.text);
  if (r.variable_length)
    inside +=
        "*" + std::to_string(r.min_length) + ".." + (r.max_length == unbounded ? "" : std::to_string(r.max_length));
  const bool directed = r.way != direction::both;
  const bool forward = (r.way == direction::outgoing) != reversed;
  return fmt::format("({}){}-[{}]-{}({})", display_name(reversed ? *link.right : *link.left),
                     directed && !forward ? "<" : "", inside, directed && forward ? ">" : "",
                     display_name(reversed ? *link.left : *link.right));
}

bool may_share_a_type(const relationship_pattern& a, const relationship_pattern& b) {
  budget::spend(1 + a.types.size() * b.types.size());
  const auto same = [](const symbol& x, const symbol& y) { return x.text == y.text; };
  return a.types.empty() || b.types.empty() || std::ranges::find_first_of(a.types, b.types, same) != a.types.end();
}

struct expansion {
  std::string_view name, name_into;
  row_step step;
};

expansion expansion_for(const traversal& t, bool counts_rows) {
  const auto& r = *t.pattern;
  if (!r.variable_length) return {"Expand", "ExpandInto", t.to_is_bound ? expand_into(t) : expand_once(t)};
  if (r.group) return {"Repeat", "RepeatInto", expand_group(t)};
  // There are exponentially more trails than nodes.
  if (!counts_rows && !t.keeps_list && r.min_length <= 1) return {"Reachable", "ReachableInto", expand_reachable(t)};
  return {"VarLengthExpand", "VarLengthExpandInto", expand_trails(t)};
}

/// The filter that a predicate such as `all(x IN nodes(p) WHERE ...)` puts on each step of this link.
std::optional<step_filter> as_step_filter(const expression& test, const pattern_graph::link& link) {
  if (test.kind != expression_kind::all && test.kind != expression_kind::none) return std::nullopt;
  if (link.pattern->group) return std::nullopt;
  const auto& list = test.operand(0);
  if (list.kind == expression_kind::variable && list.variable == link.pattern->id.variable &&
      link.pattern->variable_length)
    return step_filter{&test, false};
  if (!list.callee || (list.callee->name != "nodes" && list.callee->name != "relationships")) return std::nullopt;
  if (list.operand(0).kind != expression_kind::variable || list.operand(0).variable != link.path->id.variable)
    return std::nullopt;
  return step_filter{&test, list.callee->name == "nodes"};
}

}  // namespace

pattern_graph::pattern_graph(const match_clause& match, const std::vector<slot>& introduced, duplicates rows)
    : clause(match), own(introduced.begin(), introduced.end()), counts_rows(rows == duplicates::matter) {
  std::set<slot> seen;
  for (const auto& path : match.paths) {
    for (const auto& node : path.nodes) {
      const bool is_interior = path.is_selective() && &node != &path.nodes.front() && &node != &path.nodes.back();
      if (!is_interior && seen.insert(node.id.variable).second) nodes.push_back(&node.id);
    }
    if (path.is_selective()) {
      links.push_back({&path, path.relationships.data(), &path.nodes.front().id, &path.nodes.back().id});
      continue;
    }
    auto& group = path.selector == path_selector::every ? links : shortest;
    for (std::size_t i = 0; i < path.relationships.size(); ++i)
      group.push_back({&path, &path.relationships[i], &path.nodes[i].id, &path.nodes[i + 1].id});
  }
  for (const auto& test : match.predicates) predicates.push_back({test.get(), free_slots(*test), is_volatile(*test)});
  for (const auto& p : predicates) {
    counts_rows = counts_rows || p.is_volatile;
    for (const auto s : p.reads) predicates_by_slot[s].push_back(&p);
  }
}

const std::vector<const predicate*>& pattern_graph::predicates_on(slot variable) const {
  static const std::vector<const predicate*> none;
  const auto found = predicates_by_slot.find(variable);
  return found == predicates_by_slot.end() ? none : found->second;
}

partial_match::partial_match(const pattern_graph& pattern, plan_builder plan, bool isolated)
    : pattern_(&pattern), plan_(std::move(plan)), isolated_(isolated), progress_(pattern.predicates.size()) {
  if (isolated) return;
  for (const auto* node : pattern.nodes)
    if (is_bound(node->variable))
      plan_.add({"BoundNode", [&] { return display_name(*node); }}, require_node(node->variable, node->at));
  expand_connected();
}

bool partial_match::are_bound(const std::vector<slot>& variables) const {
  budget::spend(1 + variables.size());
  return std::ranges::all_of(variables, [&](slot s) { return is_bound(s); });
}

/// A scan reads records in the order in which they lie, which pays if their properties are read. Estimates take a rare
/// label to have all relationships, so they cannot tell that it is the better start.
bool partial_match::is_worth_a_scan(const pattern_graph::link& link) const {
  const auto is_common = [&](const identifier& node) {
    return 2 * nodes_like(node) > estimated_nodes(plan_.statistics());
  };
  constexpr double rare_share = 4;
  const auto nodes = std::min(nodes_like(*link.left), nodes_like(*link.right));
  if (rare_share * estimated_relationships(plan_.statistics(), link.pattern->types) < nodes) return true;
  return !link.pattern->id.name.empty() && is_common(*link.left) && is_common(*link.right);
}

std::vector<sought_element> partial_match::unbound() const {
  std::vector<sought_element> elements;
  for (const auto* node : pattern_->nodes)
    if (!is_bound(node->variable)) elements.push_back({{entity_kind::node, node->variable}, node, nullptr});
  for (const auto& link : pattern_->links)
    if (const auto& r = *link.pattern; !r.variable_length && !link.path->is_selective() && !is_bound(r.id.variable))
      elements.push_back({{entity_kind::relationship, r.id.variable}, &r.id, &r.types, is_worth_a_scan(link)});
  return elements;
}

std::optional<access_path> partial_match::access_path_to(const sought_element& element) const {
  return cheapest_access_path(plan_.statistics(), element, pattern_->predicates_on(element.target.variable),
                              [&](const expression& e) { return are_bound(free_slots(e)); });
}

void partial_match::start_at(const sought_element& element, const access_path& path) {
  plan_.add({path.name, path.details, path.rows, path.extra_work}, path.step);
  bound_.insert(element.target.variable);
  for (const auto* p : path.counted) progress_of(*p) = progress::counted;
  for (const auto* p : path.guaranteed) progress_of(*p) = progress::tested;
  expand_connected();
}

void partial_match::test_predicates(bool volatile_too) {
  std::vector<const expression*> tests;
  double selectivity = 1;
  budget::spend(progress_.size());
  for (const auto& p : pattern_->predicates) {
    if (progress_of(p) == progress::tested || (p.is_volatile && !volatile_too) || !are_bound(p.reads)) continue;
    if (std::exchange(progress_of(p), progress::tested) == progress::pending)
      selectivity *= estimated_selectivity(plan_.statistics(), *p.test);
    tests.push_back(p.test);
  }
  if (!tests.empty())
    plan_.add({"Filter", [&] { return joined_texts(tests, " AND "); }, selectivity}, filter_rows(tests));
}

void partial_match::bind_complete_paths() {
  const auto is_matched = [&](const relationship_pattern& r) {
    return std::ranges::find(matched_, &r) != matched_.end();
  };
  for (const auto& path : pattern_->clause.paths) {
    if (path.id.variable == no_slot || path.is_selective() || is_bound(path.id.variable) ||
        !is_bound(path.nodes[0].id.variable))
      continue;
    if (!std::ranges::all_of(path.relationships, is_matched)) continue;
    plan_.add({"BuildPath", [&] { return display_name(path.id); }}, bind_path(path));
    bound_.insert(path.id.variable);
    test_predicates();
  }
}

double partial_match::nodes_like(const identifier& node) const {
  const auto& g = plan_.statistics();
  const auto& predicates = pattern_->predicates_on(node.variable);
  budget::spend(1 + predicates.size());
  auto count = estimated_nodes(g);
  for (const auto* p : predicates)
    if (const auto* label = tested_label(*p->test, node.variable)) count = std::min(count, estimated_nodes(g, *label));
  return count;
}

/// A pattern's labels are taken to be those that its relationships usually join.
double partial_match::fan_out(const pattern_graph::link& link, bool reversed) const {
  budget::spend(link.pattern->types.size());
  return estimated_fan_out(plan_.statistics(), *link.pattern, nodes_like(reversed ? *link.right : *link.left));
}

std::vector<slot> partial_match::rivals_of(const relationship_pattern& r) const {
  std::vector<slot> rivals;
  for (const auto* other : matched_)
    if (may_share_a_type(r, *other)) rivals.push_back(other->id.variable);
  return rivals;
}

std::vector<step_filter> partial_match::step_filters(const pattern_graph::link& link) {
  std::vector<step_filter> filters;
  budget::spend(progress_.size());
  for (const auto& p : pattern_->predicates) {
    const auto filter = p.is_volatile ? std::nullopt : as_step_filter(*p.test, link);
    if (!filter) continue;
    auto reads = free_slots(p.test->operand(1));
    std::erase(reads, p.test->variable);
    if (!are_bound(reads)) continue;
    filters.push_back(*filter);
    // A filter on a whole path only prunes: the path may have other parts.
    if (!p.test->operand(0).callee) progress_of(p) = progress::tested;
  }
  return filters;
}

traversal partial_match::traversal_of(const pattern_graph::link& link, bool reversed) {
  const auto& r = *link.pattern;
  traversal t{&r, (reversed ? link.right : link.left)->variable, (reversed ? link.left : link.right)->variable,
              reversed};
  t.from_is_bound = is_bound(t.from);
  t.to_is_bound = is_bound(t.to);
  // A shortest path may use the relationships of the rest of the pattern.
  if (link.path->selector == path_selector::every) t.distinct_from = rivals_of(r);
  if (!is_bound(r.id.variable)) t.filters = step_filters(link);
  const auto is_untested = [&](const predicate* p) { return progress_of(*p) != progress::tested; };
  const auto is_rival = [&](const auto& other) { return other.pattern != &r && may_share_a_type(r, *other.pattern); };
  t.keeps_list = !r.id.name.empty() || link.path->id.variable != no_slot ||
                 std::ranges::any_of(pattern_->links, is_rival) ||
                 std::ranges::any_of(pattern_->predicates_on(r.id.variable), is_untested);
  return t;
}

void partial_match::expand(const pattern_graph::link& link, bool reversed) {
  const auto t = traversal_of(link, reversed);
  const auto& r = *link.pattern;
  const auto details = [&] { return link_text(link, reversed); };
  const auto& far_node = reversed ? *link.left : *link.right;
  const auto reached = fan_out(link, reversed);
  if (is_bound(r.id.variable)) {
    plan_.add({"FollowRelationship", details, r.way == direction::both ? 2.0 : 1.0}, follow_relationships(t));
  } else if (auto how = expansion_for(t, pattern_->counts_rows); t.to_is_bound) {
    plan_.add({how.name_into, details, reached / nodes_like(far_node), reached}, std::move(how.step));
  } else {
    // The record of a relationship with a name is likely to be read, and lies elsewhere.
    const auto record_work = r.id.name.empty() || r.variable_length ? 0 : 2 * reached;
    plan_.add({how.name, details, reached, 1 + record_work}, std::move(how.step));
    for (const auto* p : pattern_->predicates_on(t.to))
      if (tested_label(*p->test, t.to)) progress_of(*p) = progress::counted;
  }
  for (const auto s : {t.from, t.to, r.id.variable})
    if (pattern_->own.contains(s)) bound_.insert(s);
  if (r.group)
    for (const auto& list : r.group->lists) bound_.insert(list.variable);
  matched_.push_back(&r);
}

bool partial_match::can_expand(const pattern_graph::link& link) const {
  if (std::ranges::find(matched_, link.pattern) != matched_.end()) return false;
  if (link.path->is_selective()) return !isolated_;
  return !link.pattern->group || are_bound(link.pattern->group->outer_reads);
}

void partial_match::select_paths(const pattern_graph::link& link, bool reversed) {
  const auto& path = *link.path;
  const auto& far_node = reversed ? *link.left : *link.right;
  matched_.push_back(link.pattern);
  // A search for one node ends when it has found that. Otherwise it goes through all that can be reached.
  constexpr double few = 2;
  const sought_element far_end{{entity_kind::node, far_node.variable}, &far_node, nullptr};
  if (const auto seek = is_bound(far_node.variable) ? std::nullopt : access_path_to(far_end); seek && seek->rows <= few)
    start_at(far_end, *seek);
  const traversal ends{link.pattern,
                       (reversed ? link.right : link.left)->variable,
                       far_node.variable,
                       reversed,
                       true,
                       is_bound(far_node.variable)};
  auto rows = static_cast<double>(path.wanted) * (ends.to_is_bound ? 1 : nodes_like(far_node));
  if (!ends.to_is_bound) bound_.insert(ends.to);
  std::vector<const expression*> end_tests;
  for (const auto* p : pattern_->predicates_on(ends.to)) {
    if (progress_of(*p) == progress::tested || p->is_volatile || !are_bound(p->reads)) continue;
    progress_of(*p) = progress::tested;
    end_tests.push_back(p->test);
    if (!tested_label(*p->test, ends.to)) rows *= estimated_selectivity(plan_.statistics(), *p->test);
  }
  const auto details = [&] {
    return fmt::format("SHORTEST {}{} from {} to {}", path.wanted,
                       path.selector == path_selector::shortest_groups ? " GROUPS" : "",
                       display_name(reversed ? *link.right : *link.left), display_name(far_node));
  };
  plan_.add({"SelectPaths", details, rows, estimated_nodes(plan_.statistics())},
            graph_query::select_paths({path, ends, std::move(end_tests)}));
  bound_.insert(path.interior.begin(), path.interior.end());
}

/// Greedy: next comes the link that yields the fewest rows.
void partial_match::expand_connected() {
  for (;;) {
    test_predicates();
    bind_complete_paths();
    const pattern_graph::link* best = nullptr;
    bool best_is_reversed = false;
    double fewest = 0;
    for (const auto& link : pattern_->links) {
      budget::spend(1 + matched_.size() / 16);
      if (!can_expand(link)) continue;
      const bool is_given = is_bound(link.pattern->id.variable);
      for (const bool reversed : {false, true}) {
        const auto& near_node = reversed ? *link.right : *link.left;
        const auto& far_node = reversed ? *link.left : *link.right;
        if (is_given ? reversed : !is_bound(near_node.variable)) continue;
        const auto rows = is_given ? 0
                                   : fan_out(link, reversed) /
                                         (is_bound(far_node.variable) ? estimated_nodes(plan_.statistics()) : 1);
        if (best && rows >= fewest) continue;
        best = &link;
        best_is_reversed = reversed;
        fewest = rows;
      }
    }
    if (!best) return;
    best->path->is_selective() ? select_paths(*best, best_is_reversed) : expand(*best, best_is_reversed);
  }
}

bool partial_match::join(const partial_match& build) {
  std::vector<join_key> keys;
  std::vector<const expression*> tests;
  budget::spend(progress_.size());
  for (const auto& p : pattern_->predicates) {
    if (p.is_volatile || p.test->comparators != std::vector{comparator::equal}) continue;
    for (const std::size_t side : {0, 1}) {
      const join_key key{&p.test->operand(side), &p.test->operand(1 - side)};
      const auto probe_reads = free_slots(*key.probe);
      const auto build_reads = free_slots(*key.build);
      if (probe_reads.empty() || build_reads.empty() || !are_bound(probe_reads) || !build.are_bound(build_reads))
        continue;
      keys.push_back(key);
      tests.push_back(p.test);
      progress_of(p) = progress::counted;
    }
  }
  if (keys.empty()) return false;
  const auto& built = build.plan();
  plan_.add({"HashJoin", [&] { return joined_texts(tests, " AND "); }, std::min(built.rows(), 1.0), 1, {built.plan()}},
            hash_join(built.plan(), {build.bound_.begin(), build.bound_.end()}, std::move(keys)));
  plan_.add_cost(built.cost() + built.rows());
  for (const auto* r : build.matched_)
    if (auto rivals = rivals_of(*r); !rivals.empty())
      plan_.add({"DistinctRelationships", [&] { return display_name(r->id); }},
                require_disjoint({r->id.variable}, std::move(rivals)));
  matched_.insert(matched_.end(), build.matched_.begin(), build.matched_.end());
  bound_.insert(build.bound_.begin(), build.bound_.end());
  for (std::size_t i = 0; i < progress_.size(); ++i)
    if (build.progress_[i] == progress::tested) progress_[i] = progress::tested;
  expand_connected();
  return true;
}

void partial_match::search_shortest(const pattern_graph::link& link) {
  auto t = traversal_of(link, false);
  bound_.insert(link.pattern->id.variable);
  if (link.path->id.variable != no_slot) bound_.insert(link.path->id.variable);
  matched_.push_back(link.pattern);
  std::vector<const expression*> conditions;
  for (const auto& p : pattern_->predicates) {
    if (progress_of(p) == progress::tested || p.is_volatile || !are_bound(p.reads)) continue;
    progress_of(p) = progress::tested;
    conditions.push_back(p.test);
  }
  const auto details = [&] {
    return link_text(link, false) + (conditions.empty() ? "" : " WHERE " + joined_texts(conditions, " AND "));
  };
  plan_.add({"ShortestPath", details}, find_shortest_paths(std::move(t), *link.path, conditions));
}

void partial_match::finish() {
  for (const auto& link : pattern_->links)
    if (std::ranges::find(matched_, link.pattern) == matched_.end())
      fail_at(link.pattern->id.at, errors::invalid_relationship_pattern,
              "A condition in a quantified pattern cannot read what depends on that pattern, such as its path");
  for (const auto& link : pattern_->shortest) search_shortest(link);
  test_predicates(true);
}

}  // namespace waggle::graph_query
