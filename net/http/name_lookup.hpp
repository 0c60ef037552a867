#pragma once
// Name lookups with a deadline. Asio's asynchronous resolver has none, and runs all lookups of an io_context on one
// thread, so a slow name delays every other. Here each name has at most one lookup in flight, on a thread of its own.
// The process keeps one entry per name, so names must come from its configuration, not from requests. Any thread.
#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <chrono>
#include <string>
#include <vector>

namespace waggle {

struct resolved_host {
  boost::system::error_code error;  ///< asio::error::timed_out at the deadline
  std::vector<boost::asio::ip::tcp::endpoint> endpoints;
};

/// A numeric host needs no lookup. While the name server is slow or fails, the last good result is returned.
boost::asio::awaitable<resolved_host> resolve_host(const std::string& host, const std::string& port,
                                                   std::chrono::steady_clock::time_point deadline);

}  // namespace waggle
