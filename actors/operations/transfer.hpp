#pragma once
// Points from one collection into another.
#include "actors/operations/context.hpp"

namespace waggle::ops {

/// Copies points, or with `remove` moves them. One code per id. A missing collection is reported before invalid `ids`.
reply<std::vector<ec>> transfer(context& c, const std::string& source, const std::string& destination,
                                const result<std::vector<std::string>>& ids, bool remove);

}  // namespace waggle::ops
