#pragma once
// Holds the inter-node address of a node that has not joined yet, and tells nodes with the same secret that it has no
// data (bootstrap_protocol.hpp). It runs on a thread of its own, because the node's workers start after the join.
#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <memory>
#include <string>
#include <thread>

#include "cluster/control/bootstrap_protocol.hpp"
#include "net/http/server.hpp"

namespace waggle {

class bootstrap_listener final : public http_handler {
 public:
  bootstrap_listener(waiting_node self, std::string token) : self_(std::move(self)), token_(std::move(token)) {}
  /// The address is free when it returns.
  ~bootstrap_listener() override;
  bootstrap_listener(const bootstrap_listener&) = delete;
  bootstrap_listener& operator=(const bootstrap_listener&) = delete;

  result<void> start(const std::string& host, std::uint16_t port);

  boost::asio::awaitable<http_response> handle(http_request& request) override;

 private:
  const waiting_node self_;
  const std::string token_;
  boost::asio::io_context context_;
  std::unique_ptr<http_server> server_;
  std::thread thread_;
};

}  // namespace waggle
