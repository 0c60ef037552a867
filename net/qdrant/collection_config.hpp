#pragma once
// Collections as Qdrant's clients describe them, and as they are shown. Pure; any thread.
#include <string>

#include "actors/operations/collections.hpp"
#include "config/collection_defaults.hpp"
#include "net/qdrant/points.hpp"

namespace waggle::qdrant {

/// The body of PUT /collections/{name}: as it is, or below `config`, or its vectors below `config.params`.
result<wanted_collection> read_collection(json_value body, std::string name, const collection_default_settings& defaults);

/// Validates the whole body, as it is or below `config`. The result refers to it.
result<collection_change> read_change(const json_value& body, const collection_config& config, const collection_notes& notes);

std::string write_collection_info(const collection_summary& summary, const collection_notes& notes, const collection_state& state,
                                  const collection_default_settings& defaults);

}  // namespace waggle::qdrant
