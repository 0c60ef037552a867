#pragma once
// Turns documents into vectors, with the built-in `Qdrant/bm25` or with one of the node's embedding providers
// (ADR 0111). No provider is called before every document has been checked.
#include <functional>
#include <span>

#include "actors/operations/context.hpp"
#include "actors/operations/document.hpp"
#include "actors/operations/vector_catalog.hpp"
#include "storage/model_usage.hpp"

namespace waggle::ops {

class text_write;

/// A document, the vector that it stands for, and where that goes.
struct pending_vector {
  const document* source = nullptr;
  const vector_target* target = nullptr;
  named_vector* into = nullptr;
};

/// A provider gets each different text once, and is metered when it has answered.
reply<void> embed_queries(context& c, const collection_record& record, std::span<const pending_vector> pending);

/// Whether each model exists, takes its options, and makes vectors that fit.
result<void> check_documents(const context& c, const collection_record& record, const vector_catalog& vectors,
                             std::span<const point_document> documents);

/// Gets a vector, fitted to the collection, for the point at `place`.
using vector_sink = std::function<void(std::size_t place, bool is_default, named_vector vector)>;

/// Returns the bytes for `text_write::meter` by place: 0, or no entry, for a point that no provider has seen.
reply<embedded_sizes> embed_documents(context& c, const collection_record& record, const vector_catalog& vectors,
                                      std::span<const point_document> documents, text_write& write,
                                      const vector_sink& put);

}  // namespace waggle::ops
