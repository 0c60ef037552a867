#pragma once
// What a writer is told when the group can't write. Pure; any thread.
#include <string>

#include "base/error.hpp"

namespace waggle {

/// Nothing was written.
inline failure refused_write(const failure& why) {
  if (why.code == ec::storage_full) return failure(ec::storage_full);
  failure f = why.code == ec::no_quorum ? failure(ec::no_quorum, failure_reason::no_leader) : failure(ec::not_ready, "The node cannot accept writes at present; retry");
  f.retry_after_seconds = 1;
  return f;
}

/// It was on its way.
inline failure unconfirmed_write(const failure& why) {
  failure f = refused_write(why);
  f.reason = failure_reason::none;
  if (f.code != ec::storage_full)
    f.message = "The write could not be confirmed; it may have happened. Repeat it with the same request id";
  return f;
}

/// The tenant has `waiting` writes before this one; it may have `most`.
inline failure refused_for_queue(std::size_t waiting, std::size_t most, int retry_after_seconds) {
  failure f(ec::queue_full);
  f.retry_after_seconds = retry_after_seconds;
  f.details = "{\"depth\":" + std::to_string(waiting) + ",\"hard_limit\":" + std::to_string(most) +
              ",\"retry_after_seconds\":" + std::to_string(retry_after_seconds) + "}";
  return f;
}

}  // namespace waggle
