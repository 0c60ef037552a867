#pragma once
// The text of a filter, which goes to other nodes and keys the filter caches. Pure; any thread.
//
//   vector name LF [ {"indexes": schemas} TAB [ 2 TAB ] ] JSON
//
// The first option means the Qdrant dialect of release 0.2, and both mean today's. Compact JSON has no tab, so a node
// that predates an option cannot parse the rest: it refuses instead of misreading.
#include <string>

#include "storage/payload/filter_context.hpp"

namespace waggle {

/// All but the JSON.
std::string filter_text_prefix(const filter_context& needed, bool differs_from_0_2);

}  // namespace waggle
