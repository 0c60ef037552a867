#pragma once
// What a tenant stores, for a HiveHub that takes totals (hub.protocol: sdk). Plain values.
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/ids.hpp"

namespace waggle {

struct vector_totals {
  std::uint64_t vectors = 0, bytes = 0;
  bool operator==(const vector_totals&) const = default;
};

struct graph_totals {
  std::uint64_t nodes = 0, relationships = 0, bytes = 0;
};

struct hub_totals {
  struct collection {
    std::string name;  ///< empty once the tenant is erased
    vector_totals totals;
  };
  tenant_id user;
  vector_totals all;  ///< includes what belongs to no collection, such as backups, but not the graph
  std::vector<collection> collections;
  std::optional<graph_totals> graph;  ///< none: the tenant has never had one here
};

}  // namespace waggle
