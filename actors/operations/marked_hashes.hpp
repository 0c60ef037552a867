#pragma once
// Released programs expect a vector of each text, also among their own vectors. Such a text gets word hashes and a mark
// in its payload, which keeps it out of searches by vector (ADR 0117).
#include "actors/operations/query.hpp"
#include "actors/operations/vector_source.hpp"
#include "storage/payload/filter_builder.hpp"

namespace waggle::ops {

inline constexpr std::string_view word_hashes_mark = "word_hashes";

inline bool may_have_marked_hashes(const collection_record& record) {
  return record.config.embedding_provider == "bm25" && record.schema()->noted_source() == vector_origin::client;
}

/// `payload` has members.
inline void mark_word_hashes(std::string& payload) {
  const auto member = '"' + std::string(word_hashes_mark) + "\":";
  if (payload.find(member) == std::string::npos) payload.insert(payload.size() - 1, ',' + member + "true");
}

inline result<void> skip_marked_hashes(const collection_record& record, query_step& step) {
  for (auto& inner : step.prefetch)
    if (auto skipped = skip_marked_hashes(record, inner); !skipped) return skipped;
  if (!step.needs_vectors() || !step.target.is_default || step.awaits_embedding()) return {};
  const auto schema = record.schema();
  const auto& context = step.accept.matches_all() ? schema->filters() : step.accept.context();
  auto narrowed = filter_builder(context).add(step.accept).must_not().match(word_hashes_mark, true).build();
  if (!narrowed) return narrowed.error();
  step.accept = std::move(*narrowed);
  return {};
}

}  // namespace waggle::ops
