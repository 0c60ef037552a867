#pragma once
// `vectors` and `sparse_vectors` of a collection, as Qdrant's clients declare, change and see them. Pure; any thread.
#include "actors/operations/collections.hpp"
#include "net/qdrant/points.hpp"

namespace waggle::qdrant {

/// `m` and `ef_construct` of an hnsw_config in the place of what `graph` has.
result<void> read_graph(const json_value& hnsw, hnsw_params& graph);
/// What a quantization_config, or "Disabled", asks for, in the place of `quantization`.
result<void> read_quantization(const json_value& asked, std::string& quantization);
std::string_view shown_quantization(std::string_view quantization);

/// `wanted` has the collection's own index settings; `quantized`: the request has named its quantization. The dense
/// vector without a name, or else the only dense one, becomes the default vector, which the native routes search.
result<void> read_vector_config(const json_value& vectors, const json_value& sparse, bool quantized,
                                wanted_collection& wanted);

/// `change` has the collection's new index settings. With `inherit`, they also reach each named vector that has none of
/// its own.
result<void> read_vector_changes(const json_value& vectors, const json_value& sparse, bool inherit,
                                 const collection_config& config, const collection_notes& notes,
                                 collection_change& change);

/// {dense: …} or {sparse: …}.
result<vector_space> read_added_vector(const std::string& name, const json_value& body, const collection_config& of);

/// Both members, into the open object.
void write_vectors(json_writer& w, const collection_config& config, const collection_notes& notes);

}  // namespace waggle::qdrant
