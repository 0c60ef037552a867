#include "graph_query/store/index_rules.hpp"

#include <algorithm>
#include <set>

#include "graph_query/budget.hpp"
#include "graph_query/error.hpp"
#include "graph_query/limits.hpp"
#include "graph_query/store/index_options.hpp"
#include "graph_query/store/text_analyzers.hpp"
#include "graph_query/values/printing.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

std::string describe_index(const graph& g, const index_definition& index) {
  auto text = index.label == no_token ? "node" : g.token_name(index.label);
  for (const auto label : index.more_labels) text += "|" + g.token_name(label);
  if (index.kind == index_kind::lookup) return index.entities == entity_kind::node ? "labels" : "types";
  text += "(";
  for (const auto key : index.properties) text += g.token_name(key) + (key == index.properties.back() ? ")" : ", ");
  return text;
}

std::vector<token> labels_of(const index_definition& index) {
  auto labels = index.more_labels;
  if (index.label != no_token) labels.push_back(index.label);
  return labels;
}

void check_members(const graph& g, const std::vector<token>& members, std::string_view what) {
  if (members.size() > limits::index_members)
    fail(errors::invalid_argument, "An index has at most {} labels and as many properties", limits::index_members);
  if (std::set(members.begin(), members.end()).size() != members.size())
    fail(errors::invalid_argument, "An index cannot have the same {} twice", what);
  if (std::ranges::any_of(members, [&](token t) { return t >= g.token_count(); }))
    fail(errors::invalid_argument, "An index has a {} that the graph does not know", what);
}

void check_analyzer(const graph& g, const std::string& analyzer) {
  if (!g.analyzers()) fail(errors::invalid_argument, "This graph has no text analyzers, and so no full-text indexes");
  const auto names = g.analyzers()->names();
  if (std::ranges::find(names, analyzer) == names.end())
    fail(errors::invalid_argument, "Unknown analyzer `{}`; db.index.fulltext.listAvailableAnalyzers() lists them",
         analyzer);
}

bool have_same_schema(const index_definition& a, const index_definition& b) {
  if (a.kind != b.kind || a.entities != b.entities) return false;
  if (a.kind != index_kind::fulltext) return a.label == b.label && a.properties == b.properties;
  return std::ranges::is_permutation(labels_of(a), labels_of(b)) &&
         std::ranges::is_permutation(a.properties, b.properties);
}

std::string_view conflict_reason(const index_definition& index, const index_definition& other) {
  if ((index.name.empty() || index.name == other.name) && index.unique == other.unique &&
      have_same_schema(index, other))
    return "EquivalentSchemaRuleAlreadyExists";
  if (index.name == other.name) return other.unique ? "ConstraintWithNameAlreadyExists" : "IndexWithNameAlreadyExists";
  return other.unique ? "ConstraintAlreadyExists" : "IndexAlreadyExists";
}

}  // namespace

void check_name(std::string_view name) {
  if (name.empty() || name.size() > limits::name_bytes || name.find('\0') != std::string_view::npos)
    fail(errors::invalid_argument, "A name in the graph has 1 to {} bytes and no NUL character", limits::name_bytes);
}

void check_definition(const graph& g, const index_definition& index) {
  const auto require = [](bool condition, std::string_view message) {
    if (!condition) fail(errors::invalid_argument, "{}", message);
  };
  require(index.kind <= index_kind::lookup && index.entities <= entity_kind::relationship &&
              index.similarity <= vector_similarity::euclidean,
          "An index has an unknown kind, entity type or similarity");
  const bool is_lookup = index.kind == index_kind::lookup;
  require(!is_lookup || (index.properties.empty() && index.label == no_token),
          "A lookup index has no label or property");
  require(is_lookup || !index.properties.empty(), "An index needs a property");
  require(index.properties.size() == 1 || (index.kind != index_kind::text && index.kind != index_kind::point),
          "A text or point index has one property");
  require(
      is_lookup || index.label != no_token || (index.kind == index_kind::range && index.entities == entity_kind::node),
      "An index needs a label or a type");
  check_members(g, index.properties, "property");
  check_members(g, labels_of(index), "label");
  require(!index.unique || index.kind == index_kind::range, "Only a range index can be unique");
  if (index.kind == index_kind::vector) {
    require(index.properties.size() == 1, "A vector index has one property");
    require(index.hnsw_m <= limits::hnsw_m && index.hnsw_ef_construction <= limits::hnsw_ef_construction,
            "The settings of HNSW are too large");
    if (index.dimensions > limits::vector_dimensions)
      fail(errors::invalid_argument, "A vector index has 1 to {} dimensions", limits::vector_dimensions);
  } else {
    require(index.dimensions == 0 && index.similarity == vector_similarity::cosine,
            "Only a vector index has dimensions and a similarity");
  }
  if (index.kind == index_kind::fulltext) return check_analyzer(g, index.analyzer);
  require(index.more_labels.empty(), "Only a full-text index can have several labels or types");
  require(index.analyzer.empty(), "Only a full-text index has an analyzer");
}

void check_index(const graph& g, const index_definition& index) {
  check_name(index.name);
  check_definition(g, index);
}

bool is_new_index(const graph& g, const index_definition& index, bool unless_exists) {
  for (const auto* other : g.indexes()) {
    budget::spend(1 + other->properties.size() * other->properties.size() / 64);
    if (!have_same_schema(*other, index) && other->name != index.name) continue;
    // A plain index does not do the work of a constraint, so that request is not silently dropped.
    if (unless_exists && (other->unique || !index.unique)) return false;
    auto code = errors::schema_conflict;
    code.reason = conflict_reason(index, *other);
    fail(code, "{} `{}` on {} exists already", other->unique ? "Constraint" : "Index", other->name,
         describe_index(g, *other));
  }
  return true;
}

std::string generated_name(const graph& g, const index_definition& index) {
  std::string stem = index.unique ? "constraint" : "index";
  if (index.kind != index_kind::range) stem = ascii_lower(name_of(index.kind));
  if (index.label != no_token) stem += "_" + g.token_name(index.label);
  for (const auto key : index.properties) stem += "_" + g.token_name(key);
  auto name = stem;
  for (int number = 2; g.find_index(name); ++number) name = stem + "_" + std::to_string(number);
  return name;
}

// Clients match the words of Neo4j's message.
void refuse_duplicate(const graph& g, const index_definition& index, entity_id other, const value& key) {
  const bool is_node = index.entities == entity_kind::node;
  const bool has_several = index.properties.size() > 1;
  std::string what =
      index.label == no_token ? "" : fmt::format("{} `{}` and ", is_node ? "label" : "type", g.token_name(index.label));
  what += has_several ? "properties " : "property ";
  for (std::size_t i = 0; i < index.properties.size(); ++i)
    what += fmt::format("{}`{}` = {}", i == 0 ? "" : ", ", g.token_name(index.properties[i]),
                        literal_text(has_several ? key.as_list()[i] : key));
  fail(errors::not_unique, "{}({}) already exists with {}", is_node ? "Node" : "Relationship", other, what);
}

}  // namespace waggle::graph_query
