#pragma once
// The body that creates a collection. Whether the embedding provider exists is the node's to judge. Pure; any thread.
#include <functional>

#include "config/request_settings.hpp"
#include "storage/json/decoder.hpp"
#include "storage/log/collection_config.hpp"

namespace waggle::rest {

/// Replaces what is given: m, ef_construction, ef_search.
void read_hnsw(decoder& fields, hnsw_params& params);

/// At most 4096 bytes: it counts for no quota.
std::optional<std::string> read_description(decoder& fields);

/// What a name that a client wrote comes to: a tenant's canonical name to its bare one.
using name_reduction = std::function<std::string(std::string_view)>;
result<collection_config> read_config(json_members root, const collection_default_settings& defaults,
                                      const name_reduction& reduce = {});

}  // namespace waggle::rest
