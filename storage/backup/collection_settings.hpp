#pragma once
// What a collection is beside its points, as the JSON that backups of every format have of it. Pure; any thread.
#include <string>
#include <vector>

#include "base/json.hpp"
#include "base/text_out.hpp"
#include "config/collection_defaults.hpp"
#include "storage/apply/fwd.hpp"
#include "storage/log/collection_config.hpp"

namespace waggle {

struct archived_collection {
  collection_config config;  ///< with its bare name
  std::string notes;         ///< of front ends: JSON, or ""
  std::uint64_t ttl_seconds = 0;
  std::vector<std::string> aliases;
  std::uint64_t points = 0;  ///< as counted
  std::uint64_t bytes = 0;   ///< logical
  std::string sha256;        ///< of the points, as the file says and was found true; "": it does not say
  std::string merkle_root;   ///< the same of a native backup
  std::string problem;       ///< why it can't be had here; "" = it can
};

/// Adds name, dimension, metric and metadata. `sha256`: of its points; "" = not said.
void write_collection_settings(json_writer& w, const collection_record& record, std::uint64_t points, std::string_view sha256);

/// As a file has it.
struct said_collection {
  std::string name, metric;
  std::string config;  ///< JSON object, or ""
  std::uint64_t dimension = 0;
};
/// In whosever namespace it was: what counts is its own name.
std::string bare_name_of(std::string_view name);
/// Read as when a client makes a collection. What can't be had here is its `problem`.
archived_collection read_collection_settings(const said_collection& said, const collection_default_settings& defaults, json_parser& parser);

}  // namespace waggle
