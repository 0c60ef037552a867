#pragma once
// The settings of a collection's strict mode, which Qdrant's routes enforce. A value; any thread.
#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "base/json.hpp"

namespace waggle {

/// Its name in requests, in responses and among the `params` of a collection's notes.
inline constexpr std::string_view strict_mode_member = "strict_mode_config";

struct strict_limits {
  struct limit {
    std::string_view setting;
    double most = std::numeric_limits<double>::infinity();
    std::string text = {};  ///< of `most`, as it was set; "" if it was not
  };
  struct permission {
    std::string_view setting;
    bool granted = true;
  };
  /// The graphs that Qdrant would build for a vector.
  struct graphs {
    bool global = true;     ///< `hnsw_config.m` is not 0
    bool by_value = false;  ///< `payload_m` is above 0
  };
  template <class T>
  using by_vector = std::map<std::string, T, std::less<>>;

  /// From the `params` of a collection's notes; null unless strict mode is enabled.
  static std::shared_ptr<const strict_limits> read(const json_value& params);

  permission unindexed_reads{"unindexed_filtering_retrieve"}, unindexed_writes{"unindexed_filtering_update"};
  permission exact{"search_allow_exact"};
  bool requires_tenant_filter = false;

  limit results{"max_query_limit"}, timeout{"max_timeout"};
  limit ef{"search_max_hnsw_ef"}, oversampling{"search_max_oversampling"};
  limit search_batch{"search_max_batchsize"}, write_batch{"upsert_max_batchsize"};
  limit conditions{"filter_max_conditions"}, condition_size{"condition_max_size"};
  limit points{"max_points_count"}, indexes{"max_payload_index_count"};
  limit vector_bytes{"max_collection_vector_size_bytes"}, payload_bytes{"max_collection_payload_size_bytes"};

  std::uint64_t reads_per_minute = 0, writes_per_minute = 0;  ///< 0: no limit
  by_vector<std::uint64_t> multivector_lengths, sparse_lengths;

  graphs default_graphs, inherited_graphs;
  by_vector<graphs> named_graphs;  ///< of those with settings of their own
};

}  // namespace waggle
