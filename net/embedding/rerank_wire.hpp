#pragma once
// What is said to a reranking endpoint. Pure; any thread.
//   Cohere  {"model", "query", "documents": […]}  →  {"results": [{"index", "relevance_score"}]}
//   TEI     {"query", "texts": […], "truncate"}   →  [{"index", "score"}]
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "net/embedding/embeddings.hpp"

namespace waggle {

std::string rerank_request_body(const embedding_provider& provider, std::string_view query,
                                std::span<const std::string> texts);
/// For a request of so many bytes. Some endpoints repeat the texts, with every character escaped.
std::size_t rerank_answer_bytes_max(std::size_t request_bytes, std::size_t texts);
/// `count` finite scores in the order of the texts, or NOT_READY.
result<std::vector<float>> read_rerank_answer(const embedding_provider& provider, std::string_view body,
                                              std::size_t count);

}  // namespace waggle
