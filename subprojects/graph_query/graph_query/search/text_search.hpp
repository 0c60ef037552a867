#pragma once
// Scores a full-text query by BM25, with k1 1.2, b 0.75 and Lucene's idf. Each field has its own statistics, and the
// scores of fields and clauses are added. The thread of the run.
#include <string_view>

#include "graph_query/search/scored_ids.hpp"
#include "graph_query/search/text_query.hpp"
#include "graph_query/store/graph.hpp"

namespace waggle::graph_query {

/// All matches. `analyzer` is for the query's words.
scored_ids search_text(const graph& g, const index_definition& index, std::string_view analyzer,
                       const text_query& query);

}  // namespace waggle::graph_query
