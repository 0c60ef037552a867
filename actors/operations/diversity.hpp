#pragma once
// Maximal marginal relevance (Carbonell and Goldstein, 1998). CPU work, for a job of the tenant.
#include <functional>
#include <span>
#include <vector>

#include "actors/operations/query_result.hpp"
#include "actors/operations/vector_catalog.hpp"

namespace waggle::ops {

/// From a candidate to a picked one, by their places. It need not be symmetric.
using pair_similarity = std::function<double(std::size_t candidate, std::size_t picked)>;

/// The places of up to `limit` candidates, which are sorted best first. After the first, each pick maximizes
/// (1 - diversity) * relevance - diversity * the greatest similarity to an earlier pick.
std::vector<std::size_t> pick_diverse(std::span<const double> relevance, const pair_similarity& similarity,
                                      double diversity, std::size_t limit);

/// The native API's similarity: the cosine, or 0 if that is negative or the vectors cannot be compared.
double redundancy_of(std::span<const float> a, std::span<const float> b);

// The candidates have the target's vectors in memory, and keep their scores.

/// Relevance and similarity by the target's metric.
scored_points diversify_near(scored_points candidates, const vector_view& query, const vector_target& target,
                             double diversity, std::size_t limit);
/// For scores of any scale: relevance is the score, scaled to 0 … 1. The target is dense.
scored_points diversify_ranked(scored_points candidates, const vector_target& target, double diversity,
                               std::size_t limit);

}  // namespace waggle::ops
