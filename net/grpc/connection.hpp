#pragma once
// gRPC as the protocol of an `http_server`: HTTP/2 with prior knowledge, or over TLS with ALPN. A connection is owned
// by its coroutines, and lives on its shard's thread.
#include "net/http/request_codec.hpp"
#include "net/http/server.hpp"

namespace waggle::grpc {

/// For `http_options::protocol`. `routes` must outlive every run of the server's contexts.
listener_protocol protocol_for(codec_handler& routes);

}  // namespace waggle::grpc
