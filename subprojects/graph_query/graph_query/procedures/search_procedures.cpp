// Searches of vector and full-text indexes.
#include <algorithm>
#include <array>
#include <cmath>
#include <limits>

#include "graph_query/error.hpp"
#include "graph_query/procedures/built_in.hpp"
#include "graph_query/search/text_search.hpp"
#include "graph_query/search/vector_search.hpp"
#include "graph_query/store/entities.hpp"
#include "graph_query/store/index_options.hpp"
#include "graph_query/store/text_analyzers.hpp"

namespace waggle::graph_query {
namespace {

std::string_view plural_of(entity_kind kind) { return kind == entity_kind::node ? "nodes" : "relationships"; }

const index_definition& searched_index(const procedure_call& in, index_kind kind, entity_kind entities) {
  const auto& name = in.required(0).as_string();
  const auto* index = in.data.find_index(name);
  if (!index || index->kind != kind) fail(errors::schema_not_found, "There is no {} index `{}`", name_of(kind), name);
  if (index->entities != entities)
    fail(errors::invalid_argument, "Index `{}` is on {}, but this procedure searches {}", name,
         plural_of(index->entities), plural_of(entities));
  return *index;
}

bool yield_neighbours(const procedure_call& in, const index_definition& index, const value& query, const value& k,
                      function_ref<double(double closeness)> score_of) {
  if (k.as_integer() < 1) fail(errors::out_of_range, "The number of neighbours must be 1 or more");
  reservation memory;
  const auto found = nearest_neighbours(in, index, query.as_list(), static_cast<std::size_t>(k.as_integer()), memory);
  return std::ranges::all_of(found, [&](const neighbour& n) {
    return in.yield(std::array{entity_value(in.data, index.entities, n.id), value::floating(score_of(n.closeness))});
  });
}

template <entity_kind Entities>
bool query_vectors(const procedure_call& in) {
  const auto& index = searched_index(in, index_kind::vector, Entities);
  return yield_neighbours(in, index, in.required(2), in.required(1), [&](double closeness) {
    return index.similarity == vector_similarity::cosine ? (1 + closeness) / 2 : 1 / (1 - closeness);
  });
}

bool query_label(const procedure_call& in) {
  const auto& name = in.required(0).as_string();
  const auto& query = in.required(1);
  const auto label = in.data.find_token(name);
  in.data.depend_on_schema();
  const auto rank = [&](const index_definition* index) {
    return std::pair(index->dimensions != 0 && index->dimensions != query.as_list().size(),
                     std::string_view(index->name));
  };
  auto indexes = in.data.indexes();
  std::erase_if(indexes, [&](const index_definition* index) {
    return index->kind != index_kind::vector || index->entities != entity_kind::node || index->label != label;
  });
  if (indexes.empty()) fail(errors::schema_not_found, "There is no VECTOR index on the label `{}`", name);
  const auto& index = *std::ranges::min(indexes, {}, rank);
  return yield_neighbours(in, index, query, in.required(2), [&](double closeness) {
    return index.similarity == vector_similarity::cosine ? closeness : 1 / (1 + std::sqrt(-closeness));
  });
}

bool create_vector_index(const procedure_call& in) {
  index_definition index{in.required(0).as_string()};
  if (index.name.empty()) fail(errors::invalid_argument, "The name of an index cannot be empty");
  index.kind = index_kind::vector;
  index.label = in.writer->intern(in.required(1).as_string());
  index.properties = {in.writer->intern(in.required(2).as_string())};
  const auto config =
      value::map({{"vector.dimensions", in.required(3)}, {"vector.similarity_function", in.required(4)}});
  apply_options(index, value::map({{"indexConfig", config}}));
  in.writer->create_index(std::move(index), false);
  return true;
}

struct text_options {
  std::string analyzer;
  std::size_t skip = 0;
  std::size_t limit = SIZE_MAX;
};

text_options text_options_of(const procedure_call& in, const index_definition& index) {
  text_options options{index.analyzer};
  for (const auto& [name, given] : in.map_or_empty(2)) {
    if (name == "analyzer") {
      const auto known = in.data.analyzers()->names();
      if (!given.is(value_type::string) || std::ranges::find(known, given.as_string()) == known.end())
        fail(errors::invalid_argument, "Option `analyzer` takes one of db.index.fulltext.listAvailableAnalyzers()");
      options.analyzer = given.as_string();
    } else if (name != "skip" && name != "limit") {
      fail(errors::invalid_argument, "A full-text search has no option `{}`, only skip, limit and analyzer", name);
    } else if (!given.is(value_type::integer) || given.as_integer() < 0) {
      fail(errors::invalid_argument, "Option `{}` takes an INTEGER of 0 or more", name);
    } else {
      (name == "skip" ? options.skip : options.limit) = static_cast<std::size_t>(given.as_integer());
    }
  }
  return options;
}

template <entity_kind Entities>
bool query_text(const procedure_call& in) {
  const auto& index = searched_index(in, index_kind::fulltext, Entities);
  const auto options = text_options_of(in, index);
  auto found = search_text(in.data, index, options.analyzer, parse_text_query(in.required(1).as_string()));
  const auto hits = found.items();
  // Floats, as in collections. Equal texts then tie, whatever the order in which their terms were added.
  for (auto& hit : hits) hit.score = static_cast<float>(std::min<double>(hit.score, std::numeric_limits<float>::max()));
  const auto first = std::min(options.skip, hits.size());
  const auto count = std::min(options.limit, hits.size() - first);
  const auto end = hits.begin() + static_cast<std::ptrdiff_t>(first + count);
  std::partial_sort(hits.begin(), end, hits.end(), [](const scored_id& a, const scored_id& b) {
    budget::spend();
    return a.score != b.score ? a.score > b.score : a.id < b.id;
  });
  return std::ranges::all_of(hits.subspan(first, count), [&](const scored_id& hit) {
    return in.yield(std::array{entity_value(in.data, Entities, hit.id), value::floating(hit.score)});
  });
}

bool list_analyzers(const procedure_call& in) {
  return !in.data.analyzers() || std::ranges::all_of(in.data.analyzers()->names(), [&](const std::string& name) {
    return in.yield(std::array{value::string(name)});
  });
}

/// An index answers correctly from the moment that it exists, and its statistics are exact. So there is nothing to do.
bool await_index(const procedure_call& in) {
  const auto& name = in.required(0).as_string();
  if (!in.data.find_index(name)) fail(errors::schema_not_found, "There is no index `{}`", name);
  return true;
}

}  // namespace

void add_search_procedures(procedure_catalog& catalog) {
  using namespace types;
  using fields = std::vector<procedure_field>;
  const fields nodes = {{"node", node}, {"score", floating}};
  const fields relationships = {{"relationship", relationship}, {"score", floating}};
  const auto add_vector_search = [&](procedure p) {
    p.searches_vectors = true;
    catalog.add(std::move(p));
  };
  const fields by_vector = {{"indexName", string}, {"numberOfNearestNeighbours", integer}, {"query", list}};
  add_vector_search({"db.index.vector.queryNodes", by_vector, nodes, query_vectors<entity_kind::node>});
  add_vector_search(
      {"db.index.vector.queryRelationships", by_vector, relationships, query_vectors<entity_kind::relationship>});
  add_vector_search({"vector.knn", {{"label", string}, {"vector", list}, {"k", integer}}, nodes, query_label});
  catalog.add({.name = "db.index.vector.createNodeIndex",
               .inputs = {{"indexName", string},
                          {"label", string},
                          {"propertyKey", string},
                          {"vectorDimension", integer},
                          {"vectorSimilarityFunction", string}},
               .call = create_vector_index,
               .writes = true,
               .changes_schema = true});

  const fields by_text = {{"indexName", string}, {"queryString", string}, {"options", map}};
  catalog.add({"db.index.fulltext.queryNodes", by_text, nodes, query_text<entity_kind::node>, 1});
  catalog.add(
      {"db.index.fulltext.queryRelationships", by_text, relationships, query_text<entity_kind::relationship>, 1});
  catalog.add({"db.index.fulltext.listAvailableAnalyzers", {}, {{"analyzer", string}}, list_analyzers});

  catalog.add({"db.awaitIndex", {{"indexName", string}, {"timeOutSeconds", integer}}, {}, await_index, 1});
  catalog.add({"db.resampleIndex", {{"indexName", string}}, {}, await_index});
  for (const auto* name : {"db.resampleOutdatedIndexes", "db.index.fulltext.awaitEventuallyConsistentIndexRefresh"})
    catalog.add({name, {}, {}, [](const procedure_call&) { return true; }});
  catalog.add({"db.awaitIndexes", {{"timeOutSeconds", integer}}, {}, [](const procedure_call&) { return true; }, 1});
}

}  // namespace waggle::graph_query
