#pragma once
// Released programs expect a vector of each text, also among their own vectors. Such a text gets word hashes and a mark
// in its payload, which keeps it out of searches by vector (ADR 0117).
#include <limits>

#include "actors/operations/query.hpp"
#include "actors/operations/vector_source.hpp"
#include "storage/payload/filter_builder.hpp"
#include "storage/payload/payload.hpp"

namespace waggle::ops {

inline constexpr std::string_view word_hashes_mark = "word_hashes";

inline bool may_have_marked_hashes(const collection_record& record) {
  return record.config.embedding_provider == "bm25" && record.schema()->noted_source() == vector_origin::client;
}

inline bool is_marked(std::string_view payload) {
  if (payload.find(word_hashes_mark) == std::string_view::npos) return false;
  json_parser parser;
  const auto parsed = parser.parse(payload);
  return parsed && (*parsed)[word_hashes_mark].is_bool() && (*parsed)[word_hashes_mark].as_bool();
}

inline result<void> set_mark(std::string& payload, bool marked) {
  if (is_marked(payload) == marked) return {};
  json_parser parser;
  const auto patch = parser.parse("{\"" + std::string(word_hashes_mark) + (marked ? "\":true}" : "\":null}"));
  auto changed = patch ? merge_patch(payload, *patch, std::numeric_limits<std::uint32_t>::max()) : patch.error();
  if (!changed) return changed.error();
  payload = std::move(*changed);
  return {};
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
