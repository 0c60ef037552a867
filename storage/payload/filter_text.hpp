#pragma once
// The text of a filter, which goes to other nodes and keys the filter caches. Pure; any thread.
//
//   vector name LF [ {"indexes": schemas} TAB [ 2 TAB ] ] JSON
//
// The schemas mean the Qdrant dialect. The 2 is always written with them: without it, a node of release 0.3.0 would
// apply the rules of its predecessor. That node omits it where the rules agree.
#include <string>

#include "storage/payload/filter_context.hpp"

namespace waggle {

/// All but the JSON.
std::string filter_text_prefix(const filter_context& needed);

}  // namespace waggle
