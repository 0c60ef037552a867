// `apoc.meta.data`, from which LangChain describes a graph to a model: each label's and type's properties, and where
// each label's relationships lead.
#include <array>
#include <compare>
#include <map>
#include <set>

#include "graph_query/error.hpp"
#include "graph_query/procedures/built_in.hpp"

namespace waggle::graph_query {
namespace {

std::string apoc_name_of(value_type t) {
  switch (t) {
    case value_type::local_time: return "LOCAL_TIME";
    case value_type::time: return "TIME";
    case value_type::local_datetime: return "LOCAL_DATE_TIME";
    case value_type::datetime: return "DATE_TIME";
    default: return std::string(name_of(t));
  }
}

class graph_census {
 public:
  explicit graph_census(const graph& g) : g_(g) {}

  void take(entity_kind kind, entity_id id) {
    const auto entity = g_.view(kind, id);
    budget::spend();
    for (const auto label : entity.labels)
      for (const auto& p : *entity.properties) count({kind, label, p.key, false}, p.content.type());
    if (kind == entity_kind::node) return;
    const auto& r = *g_.relationship(id);
    for (const auto label : g_.view(entity_kind::node, r.start).labels) {
      auto& targets = count({entity_kind::node, label, r.type, true}, value_type::relationship).targets;
      for (const auto target : g_.view(entity_kind::node, r.end).labels) {
        budget::spend();
        if (targets.insert(target).second) memory_.add(entry_bytes);
      }
    }
  }

  bool yield(const procedure_call& in) const {
    const auto name = [&](token t) { return value::string(g_.token_name(t)); };
    for (const auto& [key, found] : members_) {
      value_list targets;
      for (const auto target : found.targets) targets.push_back(name(target));
      const std::array row = {name(key.label),
                              name(key.name),
                              value::integer(found.count),
                              value::string(apoc_name_of(found.type)),
                              value::list(std::move(targets)),
                              value::string(key.owner == entity_kind::node ? "node" : "relationship")};
      if (!in.yield(row)) return false;
    }
    return true;
  }

 private:
  static constexpr std::size_t entry_bytes = 128;

  /// A property, or a type of outgoing relationships.
  struct member {
    entity_kind owner;
    token label;
    token name;
    bool is_relationship;
    auto operator<=>(const member&) const = default;
  };
  struct finding {
    /// Of the first value that was seen.
    value_type type;
    std::int64_t count = 0;
    std::set<token> targets;
  };

  finding& count(const member& key, value_type type) {
    budget::spend();
    const auto [entry, is_new] = members_.try_emplace(key, finding{type});
    if (is_new) memory_.add(entry_bytes);
    ++entry->second.count;
    return entry->second;
  }

  const graph& g_;
  std::map<member, finding> members_;
  reservation memory_;
};

bool describe_graph(const procedure_call& in) {
  // Sampling only trades completeness for time, so a complete answer serves every `sample`.
  for (const auto& option : in.map_or_empty(0))
    if (option.first != "sample")
      fail(errors::invalid_argument, "apoc.meta.data has no option `{}` here", option.first);
  graph_census census(in.data);
  for (const auto kind : {entity_kind::node, entity_kind::relationship}) {
    in.data.scan(kind, [&](entity_id id) {
      census.take(kind, id);
      return true;
    });
  }
  return census.yield(in);
}

}  // namespace

void add_metadata_procedure(procedure_catalog& catalog) {
  using namespace types;
  catalog.add({"apoc.meta.data",
               {{"config", map}},
               {{"label", string},
                {"property", string},
                {"count", integer},
                {"type", string},
                {"other", list},
                {"elementType", string}},
               describe_graph,
               1});
}

}  // namespace waggle::graph_query
