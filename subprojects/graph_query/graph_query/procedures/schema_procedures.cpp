#include <algorithm>
#include <array>
#include <set>

#include "graph_query/budget.hpp"
#include "graph_query/error.hpp"
#include "graph_query/procedures/built_in.hpp"
#include "graph_query/store/embedding.hpp"
#include "graph_query/values/comparison.hpp"

namespace waggle::graph_query {
namespace {

bool list_names(const procedure_call& in, function_ref<bool(token)> is_listed) {
  for (token t = 0; t < in.data.token_count(); ++t) {
    budget::spend();
    if (is_listed(t) && !in.yield(std::array{value::string(in.data.token_name(t))})) return false;
  }
  return true;
}

template <entity_kind Kind>
bool list_labels(const procedure_call& in) {
  return list_names(in, [&](token t) { return in.data.count(Kind, t) > 0; });
}

bool list_property_keys(const procedure_call& in) {
  std::vector<bool> is_key(in.data.token_count());
  for (const auto kind : {entity_kind::node, entity_kind::relationship}) {
    in.data.scan(kind, [&](entity_id id) {
      const auto& properties = *in.data.view(kind, id).properties;
      budget::spend(properties.size());
      for (const auto& p : properties) is_key[p.key] = true;
      return true;
    });
  }
  return list_names(in, [&](token t) -> bool { return is_key[t]; });
}

value counts_by_name(const graph& g, entity_kind kind, const char* name_key) {
  value_list counts;
  for (token t = 0; t < g.token_count(); ++t) {
    budget::spend();
    if (const auto count = g.count(kind, t); count > 0)
      counts.push_back(value::map({{"count", value::integer(count)}, {name_key, value::string(g.token_name(t))}}));
  }
  return value::list(std::move(counts));
}

bool count_labels_and_types(const procedure_call& in) {
  // Both options only trade completeness for time, and the counts are exact.
  for (const auto& option : in.map_or_empty(0))
    if (option.first != "sample" && option.first != "maxRels")
      fail(errors::invalid_argument, "apoc.meta.graph has no option `{}` here", option.first);
  return in.yield(std::array{counts_by_name(in.data, entity_kind::node, "name"),
                             counts_by_name(in.data, entity_kind::relationship, "type")});
}

bool list_distinct_values(const procedure_call& in) {
  const auto key = in.data.find_token(in.required(1).as_string());
  const auto comes_before = [](const value& a, const value& b) { return std::is_lt(order(a, b)); };
  std::set<value, decltype(comes_before)> distinct;
  reservation memory;
  in.data.scan_label(in.data.find_token(in.required(0).as_string()), [&](entity_id id) {
    const auto* stored = find(in.data.node(id)->properties, key);
    if (stored && distinct.insert(readable(*stored)).second) memory.add(4 * sizeof(value));
    return true;
  });
  return in.yield(std::array{value::list({distinct.begin(), distinct.end()})});
}

}  // namespace

void add_schema_procedures(procedure_catalog& catalog) {
  using namespace types;
  catalog.add({"db.labels", {}, {{"label", string}}, list_labels<entity_kind::node>});
  catalog.add({"db.relationshipTypes", {}, {{"relationshipType", string}}, list_labels<entity_kind::relationship>});
  catalog.add({"db.propertyKeys", {}, {{"propertyKey", string}}, list_property_keys});
  catalog.add({"apoc.schema.properties.distinct",
               {{"label", string}, {"key", string}},
               {{"value", list}},
               list_distinct_values});
  catalog.add(
      {"apoc.meta.graph", {{"config", map}}, {{"nodes", list}, {"relationships", list}}, count_labels_and_types, 1});
}

}  // namespace waggle::graph_query
