#pragma once
// The analyzers of a graph's full-text indexes. Their names are stored with the indexes, so none may go. Any thread.
#include "graph_query/store/text_analyzers.hpp"

namespace waggle {

/// "standard-no-stop-words", "standard", "standard-folding", "cjk", "keyword" and "whitespace", which do not stem, and
/// each language of `text_languages`.
const graph_query::text_analyzers& graph_analyzers();

}  // namespace waggle
