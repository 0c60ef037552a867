#pragma once
// Compresses large responses on the handler pool. The server would do it on the connection's worker, where other
// tenants' sockets wait. Called by the pipeline, on the connection's thread.
#include <boost/asio/awaitable.hpp>

#include "actors/runtime/runtime.hpp"
#include "net/http/body_coding.hpp"
#include "net/http/types.hpp"

namespace waggle::rest {

/// The coding that the server would choose; identity for a response that is small enough to leave to the server.
body_coding large_response_coding(const http_request& request, const http_response& response);

/// Leaves the response unchanged if that fails.
boost::asio::awaitable<void> compress_response(runtime& rt, tenant_id tenant, body_coding coding,
                                               http_response& response);

}  // namespace waggle::rest
