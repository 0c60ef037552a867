#include "graph_query/functions/functions.hpp"

#include <algorithm>

#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {

std::uint64_t environment::random() {
  if (!generator) {
    std::random_device device;
    std::seed_seq seed{device(), device(), device(), device()};
    generator.emplace(seed);
  }
  return (*generator)();
}

std::size_t function::parameter_count() const {
  return static_cast<std::size_t>(std::ranges::find(parameters, type_set{0}) - parameters.begin());
}

std::array<std::span<const function>, 11> function_tables() {
  return {graph_functions(),    list_functions(),      conversion_functions(), string_functions(),
          math_functions(),     temporal_functions(),  spatial_functions(),    apoc_collection_functions(),
          apoc_map_functions(), apoc_text_functions(), apoc_date_functions()};
}

const function* find_function(std::string_view name) {
  for (const auto table : function_tables())
    for (const auto& f : table)
      if (equal_ignoring_case(f.name, name)) return &f;
  return nullptr;
}

}  // namespace waggle::graph_query
