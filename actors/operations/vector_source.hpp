#pragma once
// Where a collection's vectors come from, so that those of different sources never meet (ADR 0117).
#include "actors/operations/context.hpp"
#include "storage/apply/collection_record.hpp"
#include "storage/schema/collection_schema.hpp"
#include "storage/types.hpp"

namespace waggle::ops {

/// The `embedding_provider` of a collection that embeds nothing, unless the node has a provider of this name.
inline constexpr std::string_view no_provider = "none";

/// It was created with `no_provider`.
inline bool embeds_nothing(const collection_record& record) {
  return record.config.embedding_provider == no_provider && record.schema()->noted_source() == vector_origin::client;
}
inline bool has_model(const collection_record& record) {
  return record.config.embedding_provider != "bm25" && !embeds_nothing(record);
}

/// What its record says.
vector_origin known_vector_source(const collection_record& record);
/// For `automatic`, what its first points show. It stays that while they have no vectors.
reply<vector_origin> find_vector_source(context& c, const collection_reader& reader);
/// Whether its vector is the word hashes of its content.
bool has_word_hashes(const point& stored);

/// Whether texts get a vector there.
constexpr bool embeds_texts(vector_origin source) {
  return source != vector_origin::client && source != vector_origin::none;
}
/// Before a collection that is `automatic` gets points from which `find_vector_source` could not tell its source.
reply<void> note_vector_source(context& c, const collection_reader& reader, vector_origin source);

/// VALIDATION_ERROR if the vectors of `from` are known not to be comparable with those of `to`.
reply<void> check_comparable(context& c, const collection_reader& from, const collection_reader& to);

}  // namespace waggle::ops
