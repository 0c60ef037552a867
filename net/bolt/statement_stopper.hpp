#pragma once
// Stops a connection's running statement by a request of its own, which finds the tenant's leader as any other does. On
// the connection's thread.
#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <memory>
#include <string>

#include "net/http/exchange.hpp"

namespace waggle::bolt {

class statement_stopper final : private exchange, public std::enable_shared_from_this<statement_stopper> {
 public:
  /// `running` is the statement's request.
  statement_stopper(std::shared_ptr<shard> home, const boost::asio::ip::address& peer, const http_request& running);

  /// Sends the request, unless it is on its way or was sent just now. The statement may not have reached its node yet,
  /// so call it until that ends.
  void send();
  boost::asio::awaitable<void> wait_until_answered();

 private:
  boost::asio::awaitable<void> call_route();

  const std::string statement_id_, authorization_;
  const std::shared_ptr<const shown_certificate> certificate_;
  boost::asio::steady_timer answered_;
  bool is_on_its_way_ = false;
  std::int64_t next_us_ = 0;
};

}  // namespace waggle::bolt
