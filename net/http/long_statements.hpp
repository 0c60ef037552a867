#pragma once
// `CALL { } IN TRANSACTIONS` has a deadline for each batch, so its request may outlast the node's timeout. Pure.
#include "net/http/types.hpp"

namespace waggle {

inline constexpr int batched_statement_ms_max = 3'600'000;

/// By the words in its body, for a node that passes the request on without decoding it.
inline bool may_run_in_batches(const http_request& request) {
  if (request.segments.size() != 1 || request.segments.front() != "cypher" || request.header("X-Request-Timeout-Ms"))
    return false;
  return request.body.find("RANSACTIONS") != std::string::npos || request.body.find("ransactions") != std::string::npos;
}

}  // namespace waggle
