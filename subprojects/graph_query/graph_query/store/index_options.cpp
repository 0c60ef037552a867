#include "graph_query/store/index_options.hpp"

#include <string>

#include "graph_query/error.hpp"
#include "graph_query/limits.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

void require_type(value_type expected, std::string_view name, const value& given) {
  if (!given.is(expected))
    fail(errors::invalid_argument, "Option `{}` takes {}, but got {}", name, name_of(expected), name_of(given.type()));
}

void apply_setting(index_definition& index, const std::string& name, const value& given) {
  const bool is_vector = index.kind == index_kind::vector;
  const bool is_fulltext = index.kind == index_kind::fulltext;
  if (is_vector && name == "vector.dimensions") {
    require_type(value_type::integer, name, given);
    const auto dimensions = given.as_integer();
    if (dimensions < 1 || dimensions > static_cast<std::int64_t>(limits::vector_dimensions))
      fail(errors::invalid_argument, "A vector index has 1 to {} dimensions", limits::vector_dimensions);
    index.dimensions = static_cast<std::uint32_t>(dimensions);
  } else if (is_vector && name == "vector.similarity_function") {
    require_type(value_type::string, name, given);
    const auto& similarity = given.as_string();
    const bool is_cosine = equal_ignoring_case(similarity, "cosine");
    if (!is_cosine && !equal_ignoring_case(similarity, "euclidean"))
      fail(errors::invalid_argument, "Option `{}` is 'cosine' or 'euclidean', but got '{}'", name, similarity);
    index.similarity = is_cosine ? vector_similarity::cosine : vector_similarity::euclidean;
  } else if (is_fulltext && name == "fulltext.analyzer") {
    require_type(value_type::string, name, given);
    index.analyzer = given.as_string();
    if (index.analyzer.empty()) fail(errors::invalid_argument, "Option `{}` cannot be empty", name);
  } else if (is_fulltext && name == "fulltext.eventually_consistent") {
    // It allows an index to lag, and one that never does serves both values.
    require_type(value_type::boolean, name, given);
  } else {
    fail(errors::invalid_argument, "A {} index has no option `{}` here", name_of(index.kind), name);
  }
}

}  // namespace

void apply_options(index_definition& index, const value& options) {
  if (!options.is_null()) {
    for (const auto& [key, config] : options.as_map()) {
      if (key != "indexConfig") fail(errors::invalid_argument, "OPTIONS takes only `indexConfig`, but has `{}`", key);
      require_type(value_type::map, key, config);
      for (const auto& [name, given] : config.as_map()) apply_setting(index, name, given);
    }
  }
  if (index.kind == index_kind::vector && index.dimensions == 0)
    fail(errors::invalid_argument, "A vector index needs OPTIONS {{indexConfig: {{`vector.dimensions`: n}}}}");
}

value options_of(const index_definition& index) {
  value_map config;
  if (index.kind == index_kind::vector) {
    const auto* similarity = index.similarity == vector_similarity::cosine ? "COSINE" : "EUCLIDEAN";
    config = {{"vector.dimensions", value::integer(index.dimensions)},
              {"vector.similarity_function", value::string(similarity)}};
  } else if (index.kind == index_kind::fulltext) {
    config = {{"fulltext.analyzer", value::string(index.analyzer)},
              {"fulltext.eventually_consistent", value::boolean(false)}};
  }
  return value::map({{"indexConfig", value::map(std::move(config))}});
}

std::string_view name_of(index_kind kind) {
  if (kind == index_kind::range) return "RANGE";
  return kind == index_kind::vector ? "VECTOR" : "FULLTEXT";
}

}  // namespace waggle::graph_query
