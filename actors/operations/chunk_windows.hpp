#pragma once
// The chunks before and after the points of a search. CPU work, for a job of the tenant.
#include <vector>

#include "actors/operations/query.hpp"
#include "actors/operations/query_result.hpp"
#include "storage/payload/filter_binder.hpp"

namespace waggle::ops {

inline constexpr std::size_t window_max = 5;

/// Fills `found.neighbours` from the views in which its points were found, so that all are of one version. The plan's
/// filter holds for them too.
result<void> find_neighbours(shard_view::views shards, const query_request& plan, const filter_context& filters,
                             query_result& found);

enum class window_side : std::uint8_t { before, after };
/// In the order of their document.
std::vector<const found_row*> window_of(const query_result& found, const found_row& point, std::size_t window,
                                        window_side side);

}  // namespace waggle::ops
