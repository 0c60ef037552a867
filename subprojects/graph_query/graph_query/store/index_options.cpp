#include "graph_query/store/index_options.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "graph_query/error.hpp"
#include "graph_query/limits.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

void require_type(value_type expected, std::string_view name, const value& given) {
  if (!given.is(expected))
    fail(errors::invalid_argument, "Option `{}` takes {}, but got {}", name, name_of(expected), name_of(given.type()));
}

std::uint32_t count_in(std::string_view name, const value& given, std::size_t most) {
  require_type(value_type::integer, name, given);
  if (given.as_integer() < 1 || std::cmp_greater(given.as_integer(), most))
    fail(errors::invalid_argument, "Option `{}` is from 1 to {}", name, most);
  return static_cast<std::uint32_t>(given.as_integer());
}

bool is_spatial_bound(const std::string& name) {
  return std::ranges::any_of(coordinate_systems, [&](const coordinate_system& system) {
    const auto stem = "spatial." + std::string(system.name);
    return name == stem + ".min" || name == stem + ".max";
  });
}

/// Neo4j has had several for each kind, such as text-1.0 and text-2.0.
void check_provider(const index_definition& index, const value& given) {
  require_type(value_type::string, "indexProvider", given);
  const auto own = provider_of(index.kind);
  if (!ascii_lower(given.as_string()).starts_with(own.substr(0, own.rfind('-') + 1)))
    fail(errors::invalid_argument, "The provider of a {} index is '{}'", name_of(index.kind), own);
}

void apply_setting(index_definition& index, const std::string& name, const value& given) {
  const bool is_vector = index.kind == index_kind::vector;
  const bool is_fulltext = index.kind == index_kind::fulltext;
  if (is_vector && name == "vector.dimensions") {
    index.dimensions = count_in(name, given, limits::vector_dimensions);
  } else if (is_vector && name == "vector.hnsw.m") {
    index.hnsw_m = count_in(name, given, limits::hnsw_m);
  } else if (is_vector && name == "vector.hnsw.ef_construction") {
    index.hnsw_ef_construction = count_in(name, given, limits::hnsw_ef_construction);
  } else if ((is_vector && name == "vector.quantization.enabled") ||
             (is_fulltext && name == "fulltext.eventually_consistent")) {
    // They allow approximate scores and an index that lags. An exact, current index serves both values.
    require_type(value_type::boolean, name, given);
  } else if (index.kind == index_kind::point && is_spatial_bound(name)) {
    // The bounds say where points are expected. The index holds those elsewhere as well.
    require_type(value_type::list, name, given);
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
  } else {
    fail(errors::invalid_argument, "A {} index has no option `{}` here", name_of(index.kind), name);
  }
}

}  // namespace

void apply_options(index_definition& index, const value& options) {
  if (options.is_null()) return;
  for (const auto& [key, config] : options.as_map()) {
    if (key == "indexProvider") {
      check_provider(index, config);
      continue;
    }
    if (key != "indexConfig")
      fail(errors::invalid_argument, "OPTIONS takes only `indexConfig` and `indexProvider`, but has `{}`", key);
    require_type(value_type::map, key, config);
    for (const auto& [name, given] : config.as_map()) apply_setting(index, name, given);
  }
}

value options_of(const index_definition& index) {
  value_map config;
  if (index.kind == index_kind::vector) {
    const auto* similarity = index.similarity == vector_similarity::cosine ? "COSINE" : "EUCLIDEAN";
    config = {{"vector.similarity_function", value::string(similarity)}};
    for (const auto& [name, count] : {std::pair("vector.dimensions", index.dimensions),
                                      {"vector.hnsw.m", index.hnsw_m},
                                      {"vector.hnsw.ef_construction", index.hnsw_ef_construction}})
      if (count != 0) config.emplace_back(name, value::integer(count));
  } else if (index.kind == index_kind::fulltext) {
    config = {{"fulltext.analyzer", value::string(index.analyzer)},
              {"fulltext.eventually_consistent", value::boolean(false)}};
  }
  return value::map({{"indexConfig", value::map(std::move(config))}});
}

std::string_view name_of(index_kind kind) {
  constexpr std::array<std::string_view, 6> names{"RANGE", "VECTOR", "FULLTEXT", "TEXT", "POINT", "LOOKUP"};
  return names.at(static_cast<std::size_t>(kind));
}

std::string_view provider_of(index_kind kind) {
  constexpr std::array<std::string_view, 6> names{"range-1.0", "vector-2.0", "fulltext-1.0",
                                                  "text-2.0",  "point-1.0",  "token-lookup-1.0"};
  return names.at(static_cast<std::size_t>(kind));
}

}  // namespace waggle::graph_query
