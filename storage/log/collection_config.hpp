#pragma once
// The settings of a collection, as operations carry them. Pure values; any thread.
#include <cstdint>
#include <string>
#include <string_view>

#include "storage/types.hpp"

namespace waggle {

/// The collection whose points are the tenant's property graph (ADR 0081). No client can give a collection this name.
inline constexpr std::string_view graph_collection_name = ":graph";

/// How a collection is made. Fixed at creation except `description`, `hnsw`, `quantization`, `replication_factor`.
struct collection_config {
  std::string name;               ///< bare name
  std::uint32_t dimension = 512;  ///< of the default vector; 0: there is none
  metric measure = metric::cosine;
  std::string description;
  std::string embedding_provider = "bm25";
  hnsw_params hnsw;
  std::string quantization = "none";  ///< or "sq8", "pq", "binary": storage/index/encoding.hpp
  std::uint32_t shard_count = 1;
  std::uint32_t replication_factor = 1;
  std::uint32_t write_consistency_factor = 1;
  bool graph_enabled = false;
  vector_schema vectors = {};
  /// Release 0.1.0 could not hold such a collection, nor its points.
  bool has_new_vector_kinds() const {
    return dimension == 0 || measure == metric::manhattan || vectors != vector_schema{};
  }
  bool is_graph() const { return name == graph_collection_name; }
  bool may_lack_default_vector() const { return dimension == 0 || vectors.default_optional; }
  bool operator==(const collection_config&) const = default;
};

}  // namespace waggle
