#pragma once
// Admits a decoded request to a collection that has strict mode enabled. On the handler's executor.
#include "actors/operations/queries.hpp"
#include "net/qdrant/handlers.hpp"
#include "net/qdrant/strict_request.hpp"

namespace waggle::qdrant {

/// Checks the limits, then takes the request's tokens of the rate limit. `timeout_s` is 0 if the request has none.
ops::reply<void> admit_strictly(handler_context& c, const ops::open_collection& in, const strict_request& request,
                                std::uint64_t timeout_s);
/// Whether the collection, at its present size, takes such a write.
ops::reply<void> check_strict_size(ops::context& c, const ops::open_collection& in, const ops::write_request& write);

}  // namespace waggle::qdrant
