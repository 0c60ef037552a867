#include "net/bolt/statement_stopper.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <exception>
#include <utility>

#include "net/http/protocol_header.hpp"
#include "net/http/shard.hpp"

namespace waggle::bolt {

statement_stopper::statement_stopper(std::shared_ptr<shard> home, const boost::asio::ip::address& peer,
                                     const http_request& running)
    : exchange(std::move(home), running.tls),
      statement_id_(running.correlation_id),
      authorization_(running.header("Authorization").value_or("")),
      certificate_(running.certificate),
      answered_(home_->context, boost::asio::steady_timer::time_point::max()) {
  know_peer(peer);
}

void statement_stopper::send() {
  constexpr std::int64_t pause_us = 500'000;
  if (is_on_its_way_ || steady_now_us() < next_us_) return;
  is_on_its_way_ = true;
  boost::asio::co_spawn(home_->context, call_route(), [self = shared_from_this()](const std::exception_ptr&) {
    self->is_on_its_way_ = false;
    self->next_us_ = steady_now_us() + pause_us;
    self->answered_.cancel();
  });
}

boost::asio::awaitable<void> statement_stopper::wait_until_answered() {
  boost::system::error_code cancelled;
  while (is_on_its_way_)
    co_await answered_.async_wait(boost::asio::redirect_error(boost::asio::use_awaitable, cancelled));
}

boost::asio::awaitable<void> statement_stopper::call_route() {
  begin_request();
  request_.certificate = certificate_;
  request_.protocol = bolt_protocol;
  request_.method = "DELETE";
  request_.target = "/cypher/statements/" + statement_id_;
  if (!authorization_.empty()) request_.headers.push_back({"Authorization", authorization_});
  if (check_head() == outcome::ready) co_await home_->handler.handle(request_);
}

}  // namespace waggle::bolt
