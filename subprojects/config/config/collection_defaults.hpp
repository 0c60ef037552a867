#pragma once
// What a new collection gets unless its request says otherwise. A value; copy freely.
#include <cstdint>
#include <string>

namespace waggle {

struct collection_default_settings {
  std::uint32_t dimension = 0;
  std::string metric;  ///< as written; base on the spellings of contract README §6
  std::string embedding_provider;
  std::string quantization;
  std::uint32_t hnsw_m = 0, hnsw_ef_construction = 0, hnsw_ef_search = 0;
  float recall_target = 0;  ///< `search.recall_target`; 0 = searches are not sampled
  std::uint32_t keep_deleted_seconds = 0;
};

}  // namespace waggle
