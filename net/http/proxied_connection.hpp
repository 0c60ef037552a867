#pragma once
// The start of a connection to a listener with the PROXY protocol, before TLS and the listener's own protocol.
#include <memory>

#include "net/http/server.hpp"

namespace waggle {

/// Hands the socket to `next`, with the client that the header names as its peer. A trusted proxy must send a header:
/// if it were optional, a client could send its own through a proxy that sends none. Other peers are passed on as they
/// are. The gate has counted the connection. Any thread.
void start_proxied(std::shared_ptr<shard> home, tcp_socket socket, const boost::asio::ip::address& peer,
                   std::shared_ptr<boost::asio::ssl::context> tls, listener_protocol next);

}  // namespace waggle
