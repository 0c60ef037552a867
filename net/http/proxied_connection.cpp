#include "net/http/proxied_connection.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <exception>
#include <string>
#include <tuple>
#include <utility>

#include "base/log.hpp"
#include "net/http/proxy_header.hpp"
#include "net/http/shard.hpp"

namespace waggle {
namespace {

class proxied_connection final : public connection {
 public:
  proxied_connection(std::shared_ptr<shard> home, tcp_socket socket, boost::asio::ip::address peer)
      : home_(std::move(home)), socket_(std::move(socket)), peer_(std::move(peer)) {}
  ~proxied_connection() override {
    if (!handed_on_) home_->gate->open.fetch_sub(1, std::memory_order_relaxed);
  }

  /// False if the connection is over.
  boost::asio::awaitable<bool> read_header() {
    if (home_->stopped) co_return false;
    const auto sender =
        peer_.is_v4() ? ip_address::from_v4(peer_.to_v4().to_bytes()) : ip_address(peer_.to_v6().to_bytes());
    if (!contains(home_->site->forwarding.trusted_proxies, sender)) co_return true;
    const shard_registration registered(*home_, *this);
    deadline_us = steady_now_us() + std::int64_t{1000} * home_->options.header_read_timeout_ms;
    std::string bytes;
    auto header = parse_proxy_header(bytes);
    while (header && header->missing_bytes > 0) {
      const auto held = bytes.size();
      bytes.resize(held + header->missing_bytes);
      boost::system::error_code failed;
      co_await boost::asio::async_read(socket_, boost::asio::buffer(bytes) + held,
                                       boost::asio::redirect_error(boost::asio::use_awaitable, failed));
      if (failed) co_return false;
      header = parse_proxy_header(bytes);
    }
    if (!header) {
      log_event(log_level::warn, "http",
                "A trusted proxy sent no valid PROXY header, which security.proxy_protocol requires",
                {{"peer", sender.to_string()}});
      co_return false;
    }
    // An IPv4 address is in its mapped form, as on a listener for both families.
    if (header->client) peer_ = boost::asio::ip::address_v6(header->client->bytes());
    co_return socket_.is_open();
  }

  void hand_on(const listener_protocol& next, const std::shared_ptr<boost::asio::ssl::context>& tls) {
    handed_on_ = true;
    next(home_, std::move(socket_), peer_, tls);
  }

  void expire() override { abort(); }
  void begin_drain() override { abort(); }
  void abort() override {
    boost::system::error_code ignored;
    std::ignore = socket_.close(ignored);
  }
  bool must_yield(std::int64_t /*now_us*/) override { return false; }

 private:
  const std::shared_ptr<shard> home_;
  tcp_socket socket_;
  boost::asio::ip::address peer_;
  bool handed_on_ = false;
};

}  // namespace

void start_proxied(std::shared_ptr<shard> home, tcp_socket socket, const boost::asio::ip::address& peer,
                   std::shared_ptr<boost::asio::ssl::context> tls, listener_protocol next) {
  auto& context = home->context;
  const auto made = std::make_shared<proxied_connection>(std::move(home), std::move(socket), peer);
  auto then = [made, tls = std::move(tls), next = std::move(next)](const std::exception_ptr& thrown, bool goes_on) {
    if (!thrown && goes_on) made->hand_on(next, tls);
  };
  boost::asio::co_spawn(context, made->read_header(), std::move(then));
}

}  // namespace waggle
