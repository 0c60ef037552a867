#pragma once
// The fixed limits of the language. Those on nesting and depth bound the stack that a statement needs.
#include <cstddef>

namespace waggle::graph_query::limits {

inline constexpr std::size_t statement_bytes = 1 << 20;
/// Of expressions and subqueries. A chain of arithmetic operators counts one level per operator.
inline constexpr std::size_t nesting = 200;
inline constexpr std::size_t variables = 1 << 16;
/// Nodes and relationships in one MATCH or MERGE.
inline constexpr std::size_t pattern_elements = 256;
inline constexpr std::size_t plan_depth = 2000;
/// Of lists and maps.
inline constexpr std::size_t value_depth = 200;
/// Of a label, relationship type, property key or index name.
inline constexpr std::size_t name_bytes = 16383;
inline constexpr std::size_t regex_bytes = 4096;
/// What one regular expression may keep for backtracking.
inline constexpr std::size_t regex_heap_kib = 4096;
inline constexpr std::size_t indexes = 256;
/// Labels, and properties, of one index.
inline constexpr std::size_t index_members = 256;
inline constexpr std::size_t vector_dimensions = 65536;
inline constexpr std::size_t hnsw_m = 512;
inline constexpr std::size_t hnsw_ef_construction = 3200;
/// Words, phrases and groups of one full-text query.
inline constexpr std::size_t text_query_clauses = 1024;
inline constexpr std::size_t text_query_nesting = 20;

}  // namespace waggle::graph_query::limits
