#pragma once
// The part of the node's memory budget that requests in flight may use, and each tenant's share of it (ADR 0067).
// Owned by the pipeline, and outlives every request. Any thread.
#include <memory>
#include <string_view>

#include "actors/runtime/async_event.hpp"
#include "base/memory_budget.hpp"
#include "metrics/metrics.hpp"
#include "net/http/byte_pool.hpp"
#include "net/http/types.hpp"

namespace waggle::rest {

class request_budget {
 public:
  request_budget(memory_budget& node, metric_registry& metrics);

  /// An empty reservation for `request`.
  std::shared_ptr<request_memory> open(const http_request& request);

 private:
  class reservation;
  /// A request takes the stages in order, and so never waits for one that waits for it.
  struct stage {
    stage(std::string_view label, std::size_t capacity, metric_registry& metrics);
    const std::string_view name;
    byte_pool pool;
    async_event released;
    counter_cell& refused;
  };

  memory_budget& node_;
  gauge_cell& waiting_;
  stage body_, forwarding_, decoding_, response_;
};

/// An estimate of the memory that parsing a JSON body and carrying it out take, beside the body itself.
std::size_t decoding_bytes(std::string_view body);
std::size_t decoding_bytes(std::size_t body_bytes, std::size_t values);

}  // namespace waggle::rest
