#pragma once
// What a tenant stores, for a HiveHub that takes totals (hub.protocol: sdk). Plain values.
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/ids.hpp"

namespace waggle {

using hub_uuid = std::array<std::uint8_t, 16>;

/// Whether the figures that HiveHub is sent replace those that it has, or are added to them.
enum class usage_meaning : std::uint8_t { unknown, totals, increments };
/// What HiveHub's `max_vectors` limits.
enum class limit_scope : std::uint8_t { unknown, user, collection };

struct hub_meanings {
  limit_scope vector_limit = limit_scope::unknown;
  usage_meaning vector_usage = usage_meaning::unknown;
};

struct vector_totals {
  std::uint64_t vectors = 0, bytes = 0;
  bool operator==(const vector_totals&) const = default;
};

struct graph_totals {
  std::uint64_t nodes = 0, relationships = 0, bytes = 0;
};

/// This database has reported under one of HiveHub's collection records.
struct record_claim {
  std::int64_t vacated_ms = 0;  ///< when it was set to zero for lack of a collection; 0: it is in use
  vector_totals before, after;  ///< the record's figures around the last increment, which may not have arrived
  bool operator==(const record_claim&) const = default;
};
using record_claims = std::map<hub_uuid, record_claim>;

/// What a cluster restore has lost: the time from the backup to the restore. Zero without one.
struct lost_period {
  std::int64_t backup_ms = 0, restored_ms = 0;
};

/// Decides which of a user's records are this database's.
struct claim_rules {
  bool all = false;  ///< the user has no other database
  lost_period lost;
  std::int64_t now_ms = 0;
  std::int64_t repair_ms = 0;  ///< for so long, figures in a vacated record are a late update of this database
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
  record_claims claims;
  claim_rules rules;
};

}  // namespace waggle
