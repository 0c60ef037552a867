#pragma once
// What a cluster's node answers from a damaged store, which it is about to rebuild (ADR 0090). Any thread.
#include <string>

#include "base/error.hpp"
#include "storage/kv/store_damage.hpp"

namespace waggle {

/// NOT_READY if a read has failed on that damage, else `why`.
inline failure until_store_is_rebuilt(failure why) {
  const bool names_store = why.log_text.find("_node/kv/") != std::string::npos && !file_named_in(why.log_text).empty();
  if (!is_file_damage(why) || !names_store) return why;
  why.code = ec::not_ready;
  why.message = "This node's store is damaged, and will be rebuilt from the other nodes; retry, or ask another node";
  why.retry_after_seconds = 1;
  return why;
}

}  // namespace waggle
