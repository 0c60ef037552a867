// `apoc.path`: expansions that are configured by a map, and not by a pattern.
#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <unordered_set>
#include <utility>

#include "graph_query/budget.hpp"
#include "graph_query/error.hpp"
#include "graph_query/procedures/built_in.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

enum class uniqueness : std::uint8_t { node_global, node_path, relationship_global, relationship_path };

/// The parts of `a|b`. A comma, which would make a sequence, is refused.
std::vector<std::string_view> filter_parts(std::string_view filter) {
  if (filter.find(',') != std::string_view::npos)
    fail(errors::invalid_argument, "Sequences in the filters of apoc.path are not supported");
  std::vector<std::string_view> parts;
  while (!filter.empty()) {
    budget::spend();
    const auto part = filter.substr(0, filter.find('|'));
    filter.remove_prefix(std::min(part.size() + 1, filter.size()));
    if (!trim_start(part).empty()) parts.push_back(trim_end(trim_start(part)));
  }
  return parts;
}

/// The nodes that a path may pass, and those at which it may or must end.
class node_filter {
 public:
  enum class role : std::uint8_t { allowed, denied, end, terminator };
  struct verdict {
    bool is_result, goes_on;
  };

  void add_labels(const graph& g, std::string_view filter) {
    for (auto part : filter_parts(filter)) {
      const auto sign = std::string_view("+->/").find(part[0]);
      if (sign != std::string_view::npos) part.remove_prefix(1);
      auto& labels = by_labels_.at(sign == std::string_view::npos ? 0 : sign).emplace_back();
      // `A:B` needs both.
      for (; !part.empty() && part != "*"; part.remove_prefix(std::min(part.find(':'), part.size() - 1) + 1))
        if (part[0] != ':') labels.push_back(g.find_token(part.substr(0, part.find(':'))));
    }
  }

  void add_nodes(role kind, const value& nodes) {
    for (const auto& node : items_or_itself(nodes)) {
      if (!node.is(value_type::node))
        fail(errors::wrong_argument, "A filter of apoc.path takes NODE, but got {}", name_of(node.type()));
      by_id_.at(static_cast<std::size_t>(kind)).insert(node.id());
    }
  }

  /// Below the minimum level, a path ends nowhere.
  verdict judge(const graph& g, entity_id node, bool is_too_near) const {
    const auto by_labels = judged(by_labels_, is_too_near, [&](const auto& alternatives) {
      budget::spend(alternatives.size());
      return std::ranges::any_of(alternatives, [&](const auto& labels) {
        return std::ranges::all_of(labels, [&](token label) { return g.has_label(node, label); });
      });
    });
    const auto by_id = judged(by_id_, is_too_near, [&](const auto& ids) { return ids.contains(node); });
    return {by_labels.is_result && by_id.is_result, by_labels.goes_on && by_id.goes_on};
  }

  verdict of_unfiltered_start(bool is_too_near) const {
    const auto names_ends = [](const auto& lists) { return !lists[2].empty() || !lists[3].empty(); };
    return {!is_too_near && !names_ends(by_labels_) && !names_ends(by_id_), true};
  }

 private:
  template <class Lists, class Has>
  static verdict judged(const Lists& lists, bool is_too_near, const Has& has) {
    const auto& [allowed, denied, ends, terminators] = lists;
    if (has(denied)) return {false, false};
    if (has(terminators)) return {!is_too_near, is_too_near};
    if (has(ends)) return {!is_too_near, true};
    const bool passes = allowed.empty() || has(allowed);
    return {passes && !is_too_near && ends.empty() && terminators.empty(), passes};
  }

  std::array<std::vector<std::vector<token>>, 4> by_labels_;
  std::array<std::set<entity_id>, 4> by_id_;
};

struct expansion_settings {
  /// An absent type stands for all.
  std::vector<std::pair<std::optional<token>, direction>> steps{{std::nullopt, direction::both}};
  node_filter nodes;
  std::int64_t min_level = 0, max_level = -1, limit = -1;
  uniqueness unique = uniqueness::relationship_path;
  bool breadth_first = true, filters_start = false, optional = false;

  void set_steps(const graph& g, std::string_view filter) {
    const auto parts = filter_parts(filter);
    if (!parts.empty()) steps.clear();
    for (const auto part : parts) {
      std::string name(part);
      const bool inwards = std::erase(name, '<') > 0;
      const auto way = std::erase(name, '>') > 0 && !inwards ? direction::outgoing
                       : inwards                             ? direction::incoming
                                                             : direction::both;
      std::erase(name, '`');
      if (name.starts_with(':')) name.erase(0, 1);
      steps.emplace_back(name.empty() ? std::nullopt : std::optional(g.find_token(name)), way);
    }
  }

  void set(const graph& g, const std::string& name, const value& given) {
    using role = node_filter::role;
    const auto as = [&](type_set type) -> const value& {
      if (!given.is_in(type))
        fail(errors::invalid_argument, "Option `{}` takes {}, but got {}", name, names_of(type), name_of(given.type()));
      return given;
    };
    constexpr auto node_lists =
        std::to_array<std::pair<std::string_view, role>>({{"allowlistNodes", role::allowed},
                                                          {"whitelistNodes", role::allowed},
                                                          {"denylistNodes", role::denied},
                                                          {"blacklistNodes", role::denied},
                                                          {"endNodes", role::end},
                                                          {"terminatorNodes", role::terminator}});
    if (given.is_null()) return;
    for (const auto& [option, kind] : node_lists)
      if (name == option) return nodes.add_nodes(kind, given);
    for (const auto& [option, number] :
         {std::pair("minLevel", &min_level), {"maxLevel", &max_level}, {"limit", &limit}})
      if (name == option) return void(*number = as(types::integer).as_integer());
    for (const auto& [option, flag] :
         {std::pair("bfs", &breadth_first), {"filterStartNode", &filters_start}, {"optional", &optional}})
      if (name == option) return void(*flag = as(types::boolean).as_boolean());
    if (name == "relationshipFilter") return set_steps(g, as(types::string).as_string());
    if (name == "labelFilter") return nodes.add_labels(g, as(types::string).as_string());
    if (name != "uniqueness") fail(errors::invalid_argument, "apoc.path has no option `{}` here", name);
    constexpr std::array<std::string_view, 4> kinds{"NODE_GLOBAL", "NODE_PATH", "RELATIONSHIP_GLOBAL",
                                                    "RELATIONSHIP_PATH"};
    const auto* kind = std::ranges::find_if(
        kinds, [&](auto known) { return equal_ignoring_case(known, as(types::string).as_string()); });
    if (kind == kinds.end())
      fail(errors::invalid_argument,
           "Option `uniqueness` is NODE_GLOBAL, NODE_PATH, RELATIONSHIP_GLOBAL or RELATIONSHIP_PATH");
    unique = static_cast<uniqueness>(kind - kinds.begin());
  }
};

/// The tree of the paths from some start nodes.
class path_expander {
 public:
  path_expander(const procedure_call& in, const expansion_settings& settings) : g_(in.data), settings_(settings) {
    for (const auto& start : in.arguments[0].is_null() ? std::span<const value>() : items_or_itself(in.arguments[0])) {
      const auto id = start.is(value_type::integer) ? start.as_integer() : start.id();
      if (!start.is_in(types::node | types::integer))
        fail(errors::wrong_argument, "A start of apoc.path is a NODE or its id, but got {}", name_of(start.type()));
      if (g_.has_node(id)) add({{-1, no_token, id}, no_parent, 0});
    }
  }

  /// Visits the end of each path, until `visit` returns false or the limit is reached.
  bool run(function_ref<bool(std::size_t)> visit) {
    auto left = settings_.limit;
    for (std::size_t first = 0; first < pending_.size() && left != 0;) {
      budget::spend();
      const auto here = settings_.breadth_first ? pending_[first++] : pending_.back();
      if (!settings_.breadth_first) pending_.pop_back();
      const auto depth = steps_[here].depth;
      auto verdict = settings_.nodes.judge(g_, node_at(here), depth < settings_.min_level);
      if (depth == 0 && !settings_.filters_start)
        verdict = settings_.nodes.of_unfiltered_start(0 < settings_.min_level);
      if (verdict.is_result && !visit(here)) return false;
      if (verdict.is_result) --left;
      if (verdict.goes_on && depth != settings_.max_level && left != 0) expand(here);
    }
    return true;
  }

  entity_id node_at(std::size_t step) const { return steps_[step].by.neighbour; }

  value path_to(std::size_t step) const {
    value_list elements;
    for (; step != no_parent; step = steps_[step].parent) {
      const auto& by = steps_[step].by;
      elements.push_back(value::node(by.neighbour));
      if (steps_[step].depth > 0) elements.push_back(value::relationship(by.relationship, by.type));
    }
    std::ranges::reverse(elements);
    return value::path(std::move(elements));
  }

 private:
  static constexpr std::size_t no_parent = SIZE_MAX;
  struct step {
    edge by;
    std::size_t parent;
    std::int64_t depth;
  };

  bool is_new(const step& next) {
    const bool by_node = settings_.unique <= uniqueness::node_path;
    const auto key_of = [&](const step& s) { return by_node ? s.by.neighbour : s.by.relationship; };
    if (!by_node && next.depth == 0) return true;
    if (settings_.unique == uniqueness::node_global || settings_.unique == uniqueness::relationship_global)
      return seen_.insert(key_of(next)).second;
    budget::spend(static_cast<std::uint64_t>(next.depth));
    for (auto earlier = next.parent; earlier != no_parent; earlier = steps_[earlier].parent)
      if (key_of(steps_[earlier]) == key_of(next)) return false;
    return true;
  }

  void add(const step& next) {
    if (!is_new(next)) return;
    memory_.add(3 * sizeof(step));
    pending_.push_back(steps_.size());
    steps_.push_back(next);
  }

  void expand(std::size_t from) {
    const auto first = std::ssize(pending_);
    for (const auto& [type, way] : settings_.steps) {
      g_.expand(node_at(from), way, type ? std::span(&*type, 1) : std::span<const token>(), [&](const edge& e) {
        add({e, from, steps_[from].depth + 1});
        return true;
      });
    }
    if (!settings_.breadth_first) std::reverse(pending_.begin() + first, pending_.end());
  }

  const graph& g_;
  const expansion_settings& settings_;
  std::vector<step> steps_;
  std::vector<std::size_t> pending_;
  std::unordered_set<entity_id> seen_;
  reservation memory_;
};

expansion_settings settings_of(const procedure_call& in, bool visits_nodes_once) {
  expansion_settings settings;
  for (const auto& [name, given] : in.map_or_empty(1)) settings.set(in.data, name, given);
  if (visits_nodes_once) settings.unique = uniqueness::node_global;
  return settings;
}

bool yield_each(const procedure_call& in, const expansion_settings& settings, bool as_paths) {
  path_expander paths(in, settings);
  bool found = false;
  const bool wanted = paths.run([&](std::size_t end) {
    found = true;
    return in.yield(std::array{as_paths ? paths.path_to(end) : value::node(paths.node_at(end))});
  });
  return found || !settings.optional ? wanted : in.yield(std::array{value()});
}

bool expand_by_arguments(const procedure_call& in) {
  expansion_settings settings;
  std::size_t argument = 0;
  for (const auto* name : {"relationshipFilter", "labelFilter", "minLevel", "maxLevel"})
    settings.set(in.data, name, in.arguments[++argument]);
  return yield_each(in, settings, true);
}

template <bool OnlyFarthest>
bool yield_neighbours_within(const procedure_call& in) {
  const auto distance = in.arguments[2].is_null() ? 1 : in.arguments[2].as_integer();
  expansion_settings settings{
      .min_level = OnlyFarthest ? distance : 1, .max_level = distance, .unique = uniqueness::node_global};
  settings.set(in.data, "relationshipFilter", in.arguments[1]);
  return distance < 1 || yield_each(in, settings, false);
}

/// With all relationships among its nodes, whatever the filter.
bool yield_subgraph(const procedure_call& in) {
  const auto settings = settings_of(in, true);
  path_expander paths(in, settings);
  std::unordered_set<entity_id> ids;
  value_list nodes, relationships;
  reservation memory;
  paths.run([&](std::size_t end) {
    memory.add(4 * sizeof(value));
    ids.insert(nodes.emplace_back(value::node(paths.node_at(end))).id());
    return true;
  });
  for (const auto& node : nodes) {
    in.data.expand(node.id(), direction::outgoing, {}, [&](const edge& e) {
      if (!ids.contains(e.neighbour)) return true;
      memory.add(2 * sizeof(value));
      relationships.push_back(value::relationship(e.relationship, e.type));
      return true;
    });
  }
  return in.yield(std::array{value::list(std::move(nodes)), value::list(std::move(relationships))});
}

}  // namespace

void add_path_procedures(procedure_catalog& catalog) {
  using namespace types;
  using call = const procedure_call&;
  const procedure_field start{"startNode", node | integer | list};
  const std::vector<procedure_field> configured{start, {"config", map}};
  const std::vector<procedure_field> paths{{"path", path}};
  catalog.add({"apoc.path.expand",
               {start, {"relFilter", string}, {"labelFilter", string}, {"minDepth", integer}, {"maxDepth", integer}},
               paths,
               expand_by_arguments});
  catalog.add({"apoc.path.expandConfig", configured, paths,
               [](call in) { return yield_each(in, settings_of(in, false), true); }});
  catalog.add({"apoc.path.spanningTree", configured, paths,
               [](call in) { return yield_each(in, settings_of(in, true), true); }});
  catalog.add({"apoc.path.subgraphNodes", configured, {{"node", node}}, [](call in) {
                 return yield_each(in, settings_of(in, true), false);
               }});
  const std::vector<procedure_field> by_distance{{"node", node}, {"relTypes", string}, {"distance", integer}};
  catalog.add({"apoc.neighbors.tohop", by_distance, {{"node", node}}, yield_neighbours_within<false>, 2});
  catalog.add({"apoc.neighbors.athop", by_distance, {{"node", node}}, yield_neighbours_within<true>, 2});
  catalog.add({"apoc.path.subgraphAll", configured, {{"nodes", list}, {"relationships", list}}, yield_subgraph});
}

}  // namespace waggle::graph_query
