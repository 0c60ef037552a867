#pragma once
// Checks and runs decoded reads in Qdrant's dialect, for REST and gRPC. On the handler's executor.
#include "net/qdrant/envelope.hpp"
#include "net/qdrant/read_request.hpp"
#include "net/qdrant/result_encoder.hpp"

namespace waggle::qdrant {

/// The collection of the path, which the read is decoded against.
inline reply<open_collection> open_for_read(handler_context& c, read_kind kind) {
  return ops::open(c, c.scope.path_value(0), kind != read_kind::by_id);
}

/// Checks strict mode, takes the cost from the rate limit, reads and responds. `timeout_s`: what the client asked for,
/// or 0.
answer run_read(handler_context& c, const open_collection& in, read_request& request, result_encoder& results,
                std::uint64_t timeout_s);

}  // namespace waggle::qdrant
