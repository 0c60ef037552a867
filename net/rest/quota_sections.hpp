#pragma once
// A tenant's quotas and their use, for a protocol that shows them without seeing the metering services.
#include <string>

namespace waggle::rest {

/// A JSON object for each kind of quota.
struct quota_sections {
  std::string storage, vectors, collections, graph, rate_limits;
  std::string plan;  ///< its name, not JSON; empty: none
};

}  // namespace waggle::rest
