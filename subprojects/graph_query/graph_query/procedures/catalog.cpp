#include "graph_query/procedures/catalog.hpp"

#include <utility>

#include "graph_query/error.hpp"
#include "graph_query/procedures/built_in.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {

const value& procedure_call::required(std::size_t i) const {
  if (arguments[i].is_null()) fail(errors::wrong_argument, "Argument {} of the procedure cannot be null", i + 1);
  return arguments[i];
}

const value_map& procedure_call::map_or_empty(std::size_t i) const {
  static const value_map empty;
  return arguments[i].is_null() ? empty : arguments[i].as_map();
}

procedure_catalog::procedure_catalog(std::string version) {
  add_server_procedures(*this, std::move(version));
  add_schema_procedures(*this);
  add_census_procedures(*this);
  add_index_listings(*this);
  add_path_procedures(*this);
  add_write_procedures(*this);
  add_merge_nodes_procedure(*this);
  add_search_procedures(*this);
}

void procedure_catalog::add(procedure p) {
  auto key = ascii_lower(p.name);
  by_name_.insert_or_assign(std::move(key), std::move(p));
}

const procedure* procedure_catalog::find(std::string_view name) const {
  const auto found = by_name_.find(ascii_lower(name));
  return found == by_name_.end() ? nullptr : &found->second;
}

}  // namespace waggle::graph_query
