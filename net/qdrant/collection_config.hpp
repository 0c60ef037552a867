#pragma once
// Collections as Qdrant's clients describe them, and as they are shown. Pure; any thread.
#include <string>

#include "actors/data/collection_reader.hpp"
#include "config/settings.hpp"
#include "actors/operations/notes.hpp"

namespace waggle::qdrant {

struct wanted_collection {
  collection_config config;
  collection_notes notes;
};
/// The body of PUT /collections/{name}: as it is, or below `config`, or its vectors below `config.params`.
result<wanted_collection> read_collection(json_value body, std::string name, const collection_default_settings& defaults);

/// What PATCH /collections/{name} asks for.
struct collection_change {
  hnsw_params graph;
  std::string quantization;
  std::optional<std::uint64_t> replication_factor;
  std::map<std::string, json_value> params;  ///< to merge into those of the notes
  json_value metadata;

  result<void> merge_into(collection_notes& notes) const;
};
/// Validates the whole body, as it is or below `config`. The result refers to it.
result<collection_change> read_change(const json_value& body, const collection_config& config, const vector_name& name);

/// What is known of a collection beside its records.
struct collection_state {
  std::uint64_t indexed_points = 0;  ///< in graphs
  std::uint64_t segments = 0;
  std::map<std::string, std::uint64_t> points_with;  ///< by indexed key
};
std::string write_collection_info(const collection_summary& summary, const collection_notes& notes, const collection_state& state);

}  // namespace waggle::qdrant
