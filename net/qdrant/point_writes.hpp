#pragma once
// Checks and runs decoded writes in Qdrant's dialect, for REST and gRPC. On the handler's executor.
#include <span>

#include "actors/operations/write_request.hpp"
#include "net/qdrant/envelope.hpp"
#include "net/qdrant/write_decoder.hpp"

namespace waggle::qdrant {

/// Opens the collection of the path, which a write is decoded against. Deleting by a filter needs a function besides
/// the route's, and that is checked first.
reply<open_collection> open_for_write(handler_context& c, request_kind kind, bool by_filter);

inline write_schema schema_for_writes(const handler_context& c, const open_collection& in) {
  return {in.vectors, in.filters(), c.config.limits.batch_items_max, c.config.limits.payload_bytes_max};
}

/// Checks strict mode, takes the cost from the rate limit, and writes. Returns the operation id. `timeout_s`: what the
/// client asked for, or 0.
reply<std::uint64_t> write_one(handler_context& c, const open_collection& in, ops::write_request& request,
                               std::uint64_t timeout_s);

struct batched_write {
  ops::write_request request;
  /// The body that the operation would have on its own route. Called only if the batch has a request id, which is bound
  /// to it.
  std::function<std::string()> body;
  std::uint64_t timeout_s = 0;  ///< its own
};
/// Checks permissions, strict mode, cost and quota for all, then writes them in order, each audited and counted as its
/// own route. Returns their operation ids.
reply<std::vector<std::uint64_t>> write_all(handler_context& c, const open_collection& in,
                                            std::span<batched_write> writes, std::uint64_t timeout_s);

}  // namespace waggle::qdrant
