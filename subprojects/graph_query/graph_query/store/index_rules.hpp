#pragma once
// Which names and indexes a graph can have, and how errors name them. Any thread that may read the graph.
#include <string>
#include <string_view>

#include "graph_query/store/graph.hpp"

namespace waggle::graph_query {

/// Of a label, type, property key or index.
void check_name(std::string_view name);
/// Fails unless the graph could have this index, whatever its name and whatever other indexes it has.
void check_definition(const graph& g, const index_definition& index);
/// The same with its name.
void check_index(const graph& g, const index_definition& index);
/// False if `unless_exists` and the graph has it. Fails if another one has its name or does its work.
bool is_new_index(const graph& g, const index_definition& index, bool unless_exists);
std::string generated_name(const graph& g, const index_definition& index);
/// The entity `other` has the key already.
[[noreturn]] void refuse_duplicate(const graph& g, const index_definition& index, entity_id other, const value& key);

}  // namespace waggle::graph_query
