#pragma once
// The groups of built-in procedures, one per source file of this folder.
#include <string>

#include "graph_query/procedures/catalog.hpp"

namespace waggle::graph_query {

void add_schema_procedures(procedure_catalog& catalog);
void add_census_procedures(procedure_catalog& catalog);
void add_index_listings(procedure_catalog& catalog);
void add_path_procedures(procedure_catalog& catalog);
void add_write_procedures(procedure_catalog& catalog);
void add_merge_nodes_procedure(procedure_catalog& catalog);
void add_search_procedures(procedure_catalog& catalog);
void add_server_procedures(procedure_catalog& catalog, std::string version);

}  // namespace waggle::graph_query
