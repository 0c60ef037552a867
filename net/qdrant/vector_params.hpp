#pragma once
// `vectors` and `sparse_vectors` of a collection, as Qdrant's clients declare, change and see them. Pure; any thread.
#include "actors/operations/collections.hpp"
#include "config/collection_defaults.hpp"
#include "net/qdrant/points.hpp"

namespace waggle::qdrant {

/// The JSON that is noted under `key`, if any. It lives until `parser` is used again.
json_value noted_json(json_parser& parser, const collection_notes& notes, const std::string& key);

/// A collection's configuration holds the index settings of its default vector. This replaces those that the vector has
/// itself with the collection's.
collection_config as_inherited(collection_config config, const collection_notes& notes,
                               const collection_default_settings& defaults);

/// `wanted` has the collection's own index settings; `quantized`: the request has named its quantization. The dense
/// vector without a name, or else the only dense one, becomes the default vector, which the native routes search.
result<void> read_vector_config(const json_value& vectors, const json_value& sparse, bool quantized,
                                wanted_collection& wanted);

/// The members of an update that concern indexes.
struct index_changes {
  json_value hnsw, quantization, vectors, sparse;
};
/// `change` has the settings that are in force.
result<void> read_vector_changes(const index_changes& asked_for, const collection_config& config,
                                 const collection_notes& notes, collection_change& change);

/// {dense: …} or {sparse: …}.
result<vector_space> read_added_vector(const std::string& name, const json_value& body, const collection_config& of);

/// `warnings`, into the open object, if some vector's settings contradict each other.
void write_warnings(json_writer& w, const collection_config& config, const collection_notes& notes);

/// Both members, into the open object.
void write_vectors(json_writer& w, const collection_config& config, const collection_notes& notes);

}  // namespace waggle::qdrant
