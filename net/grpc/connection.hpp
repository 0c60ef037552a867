#pragma once
// gRPC as the protocol of an `http_server`: HTTP/2 with prior knowledge, or over TLS with ALPN. A connection is owned
// by its coroutines, and lives on its shard's thread.
#include <functional>

#include "net/http/server.hpp"
#include "net/qdrant/handlers.hpp"
#include "net/rest/request_codec.hpp"

namespace waggle::grpc {

/// For `http_options::protocol`. `routes` must outlive every run of the server's contexts.
listener_protocol protocol_for(rest::codec_handler& routes, const qdrant::collection_services& services);

/// Serves the calls that other nodes forward: the target is the method's path, and the body the message.
std::function<boost::asio::awaitable<http_response>(http_request&)> forwarded_calls(
    rest::codec_handler& routes, const qdrant::collection_services& services);

}  // namespace waggle::grpc
