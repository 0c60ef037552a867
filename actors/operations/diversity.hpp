#pragma once
// Maximal marginal relevance (Carbonell and Goldstein, 1998) for the query model. CPU work, for a job of the tenant.
#include <vector>

#include "actors/operations/query_run.hpp"

namespace waggle::ops {

/// Picks up to `limit` of the candidates, which are sorted best first and have the target's vector in memory. After the
/// best one, each pick maximizes (1 - diversity) * similarity to the query - diversity * greatest similarity to an
/// earlier pick. The points keep their scores.
std::vector<scored_point> pick_diverse(std::vector<scored_point> candidates, const vector_view& query,
                                       const vector_target& target, double diversity, std::size_t limit);

}  // namespace waggle::ops
