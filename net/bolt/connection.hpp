#pragma once
// Bolt as the protocol of an `http_server`. A connection is owned by its coroutine, and lives on its shard's thread.
#include <cstdint>
#include <string>

#include "net/http/server.hpp"

namespace waggle::bolt {

/// For `http_options::protocol`. The server's handler must have the Cypher routes. `advertised_address` may be empty.
listener_protocol protocol_for(std::string agent, std::string advertised_address,
                               std::int64_t transaction_idle_seconds);

}  // namespace waggle::bolt
