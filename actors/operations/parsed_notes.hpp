#pragma once
// What requests need of a collection's notes. It is kept with the collection's reader, which is replaced whenever the
// notes change. Any thread.
#include <mutex>

#include "actors/operations/filter_dialect.hpp"
#include "actors/operations/vector_catalog.hpp"

namespace waggle::ops {

class parsed_notes {
 public:
  /// `text` outlives it.
  parsed_notes(std::string_view text, vector_catalog vectors, bool shards_support_dialect)
      : text_(text), vectors_(std::move(vectors)), shards_support_dialect_(shards_support_dialect) {}

  const vector_catalog& vectors() const { return vectors_; }

  /// Made on first use, because it builds an analyzer for each text index.
  const filter_context& filters() const {
    std::call_once(filters_made_, [this] { filters_ = qdrant_filter_context(text_, shards_support_dialect_); });
    return filters_;
  }

 private:
  std::string_view text_;
  vector_catalog vectors_;
  bool shards_support_dialect_;
  mutable std::once_flag filters_made_;
  mutable filter_context filters_;
};

}  // namespace waggle::ops
