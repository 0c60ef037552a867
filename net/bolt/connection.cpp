#include "net/bolt/connection.hpp"

#include <poll.h>

#include <algorithm>
#include <array>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <exception>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>

#include "base/log.hpp"
#include "base/uuid.hpp"
#include "net/bolt/media_type.hpp"
#include "net/bolt/session.hpp"
#include "net/bolt/statement_stopper.hpp"
#include "net/http/error_body.hpp"
#include "net/http/exchange.hpp"
#include "net/http/protocol_header.hpp"
#include "net/http/read_buffer.hpp"
#include "net/http/shard.hpp"

namespace waggle::bolt {
namespace {

namespace asio = boost::asio;
using boost::system::error_code;

constexpr std::size_t resting_buffer_bytes = 4 * 1024;
constexpr std::size_t message_buffer_bytes = 64 * 1024;
/// Drivers keep a pooled connection for an hour, and an auto-commit statement fails on one that was closed meanwhile.
constexpr std::int64_t idle_ms_max = 2 * 3600 * 1000;
constexpr std::int64_t unread_result_ms_max = 10 * 60 * 1000;
/// A driver does not notice that a pooled connection has ended, so a drain cannot wait for it to close.
constexpr std::int64_t drain_linger_ms = 250;
/// During a call, the socket is looked at so often.
constexpr std::int64_t watch_every_ms = 100;
/// So many bytes can be written without waiting whenever a socket is writable.
constexpr std::size_t small_write_bytes = 1024;

std::int64_t in_ms(std::int64_t ms) { return steady_now_us() + ms * 1000; }
std::int64_t now_ms() { return steady_now_us() / 1000; }

std::string address_text(const asio::ip::tcp::endpoint& at) {
  const auto host = at.address().to_string();
  return (at.address().is_v6() ? "[" + host + "]" : host) + ":" + std::to_string(at.port());
}

class bolt_connection final : public connection, private exchange, private http_body_source {
 public:
  bolt_connection(std::shared_ptr<shard> home, tcp_socket socket, const asio::ip::address& peer,
                  std::shared_ptr<asio::ssl::context> tls, session_options options)
      : exchange(std::move(home), tls != nullptr),
        peer_(peer),
        tls_context_(std::move(tls)),
        socket_(std::move(socket)),
        session_(std::move(options)) {
    know_peer(peer);
    if (tls_context_) tls_stream_.emplace(socket_, *tls_context_);
  }
  ~bolt_connection() override { home_->gate->open.fetch_sub(1, std::memory_order_relaxed); }

  asio::awaitable<void> serve() {
    if (home_->stopped) co_return;
    const shard_registration registered(*home_, *this);
    if (!co_await open()) co_return;
    for (;;) {
      if (broken_) session_.close();
      const auto step = session_.advance(input_, now_ms());
      if (step == session::step::call) {
        if (home_->stopped) co_return;
        // Replies are gathered into one write, but none waits for more than one request.
        const bool is_due = std::exchange(reply_waits_, true) || session_.output().size() > small_write_bytes;
        if (is_due && !flush_at_once()) co_await flush();
        co_await call_route();
        continue;
      }
      reply_waits_ = false;
      if (!flush_at_once()) co_await flush();
      if (step == session::step::close) break;
      if (step == session::step::write) {
        co_await asio::post(home_->context, asio::use_awaitable);
      } else if (home_->draining && session_.is_idle()) {
        session_.close();
      } else {
        co_await receive(read_deadline_us());
      }
      if (!broken_ && !session_.results().empty()) co_await recheck_key();
    }
    if (!broken_) co_await linger();
  }

  // ---- the shard's side

  void expire() override { watches_call_ ? watch_call() : abort(); }

  void begin_drain() override {
    if (!waits_for_client_) return;
    if (session_.is_idle()) return abort();
    deadline_us = std::min(deadline_us, in_ms(options_.linger_ms));
  }

  std::int64_t idle_since_us() const override {
    const bool idle = waits_for_client_ && !broken_ && session_.is_authenticated() && session_.is_idle();
    return idle ? deadline_us - idle_ms_max * 1000 : no_deadline;
  }

  void abort() override {
    broken_ = true;
    if (!watches_call_) deadline_us = no_deadline;
    error_code ignored;
    std::ignore = socket_.close(ignored);
  }

  bool must_yield(std::int64_t now_us) override {
    const auto blocks = [](const result_stream& r) { return r.memory() != nullptr && r.memory()->blocks_others(); };
    const auto& results = session_.results();
    return delays_others(now_us) ||
           (result_pace_.is_behind(now_us) && std::any_of(results.begin(), results.end(), blocks));
  }

 private:
  // ---- the socket

  asio::awaitable<bool> open() {
    error_code failed;
    if (socket_.set_option(asio::ip::tcp::no_delay(true), failed) || socket_.non_blocking(true, failed))
      co_return false;
    if (!tls_stream_) co_return true;
    deadline_us = read_deadline_us();
    waits_for_client_ = true;
    co_await tls_stream_->async_handshake(asio::ssl::stream_base::server,
                                          asio::redirect_error(asio::use_awaitable, failed));
    waits_for_client_ = false;
    if (failed) co_return false;
    request_.certificate = certificate_of_client(tls_stream_->native_handle());
    co_return true;
  }

  std::int64_t read_deadline_us() {
    if (!session_.is_authenticated()) {
      if (logon_due_us_ == no_deadline) logon_due_us_ = in_ms(options_.header_read_timeout_ms);
      return logon_due_us_;
    }
    logon_due_us_ = no_deadline;
    if (home_->draining) return in_ms(options_.linger_ms);
    if (session_.is_inside_message()) return in_ms(options_.body_stall_timeout_ms);
    return in_ms(session_.results().empty() ? idle_ms_max : unread_result_ms_max);
  }

  /// Only when `input_` is used up.
  asio::awaitable<void> receive(std::int64_t due_us) {
    if (due_us == logon_due_us_ && steady_now_us() >= due_us) co_return abort();
    std::string().swap(ahead_);
    if (session_.is_inside_message())
      in_.widen(message_buffer_bytes);
    else
      in_.rest();
    const auto [at, room] = in_.room(message_buffer_bytes);
    const auto buffer = asio::buffer(at, room);
    deadline_us = due_us;
    waits_for_client_ = true;
    error_code failed;
    std::size_t bytes = 0;
    if (tls_stream_)
      bytes = co_await tls_stream_->async_read_some(buffer, asio::redirect_error(asio::use_awaitable, failed));
    else
      bytes = co_await socket_.async_read_some(buffer, asio::redirect_error(asio::use_awaitable, failed));
    waits_for_client_ = false;
    deadline_us = no_deadline;
    home_->bytes_in.add(bytes);
    input_ = {at, bytes};
    if (failed) abort();
  }

  void sent(std::size_t bytes) {
    home_->bytes_out.add(bytes);
    auto& out = session_.output();
    out.erase(0, bytes);
    if (!session_.results().empty())
      result_pace_.moved(bytes, steady_now_us());
    else if (out.empty() && out.capacity() > message_buffer_bytes)
      std::string().swap(out);
  }

  /// Writes without waiting. False if something is left.
  bool flush_at_once() {
    auto& out = session_.output();
    if (broken_) out.clear();
    error_code would_block;
    if (!tls_stream_ && !out.empty()) sent(socket_.write_some(asio::buffer(out), would_block));
    return out.empty();
  }

  asio::awaitable<void> flush() {
    const auto buffer = asio::buffer(session_.output());
    deadline_us = in_ms(write_ms(buffer.size()));
    error_code failed;
    if (tls_stream_)
      co_await asio::async_write(*tls_stream_, buffer, asio::redirect_error(asio::use_awaitable, failed));
    else
      co_await asio::async_write(socket_, buffer, asio::redirect_error(asio::use_awaitable, failed));
    deadline_us = no_deadline;
    sent(buffer.size());
    if (failed) abort();
  }

  /// Closing while the client still sends would reset the connection, and could destroy a FAILURE on its way.
  asio::awaitable<void> linger() {
    deadline_us = in_ms(home_->draining ? drain_linger_ms : options_.linger_ms);
    error_code ended;
    std::ignore = socket_.shutdown(tcp_socket::shutdown_send, ended);
    while (!ended)
      co_await socket_.async_read_some(asio::buffer(home_->thrown_away),
                                       asio::redirect_error(asio::use_awaitable, ended));
  }

  // ---- during a call, nothing waits for the socket

  void begin_watching() {
    watches_call_ = session_.is_running() || session_.is_committing();
    if (!watches_call_) return;
    deadline_us = in_ms(watch_every_ms);
    noop_due_us_ = in_ms(1000 * receive_timeout_seconds / 6);
  }

  void watch_call() {
    if (!broken_) read_ahead();
    if (!broken_ && steady_now_us() >= noop_due_us_) send_noop();
    deadline_us = in_ms(watch_every_ms);
    if (!session_.is_running()) return;
    if (!stopper_ && (broken_ || input_has_ended_ || session::has_reset(input_)))
      stopper_ = std::make_shared<statement_stopper>(home_, peer_, request_);
    if (stopper_) stopper_->send();
  }

  void read_ahead() {
    std::array<char, resting_buffer_bytes> piece{};
    while (!input_has_ended_ && input_.size() < message_buffer_bytes) {
      error_code failed;
      const auto buffer = asio::buffer(piece);
      const auto bytes = tls_stream_ ? tls_stream_->read_some(buffer, failed) : socket_.read_some(buffer, failed);
      if (failed == asio::error::would_block) return;
      input_has_ended_ = failed.failed();
      home_->bytes_in.add(bytes);
      ahead_ = std::string(input_).append(piece.data(), bytes);
      input_ = ahead_;
    }
  }

  /// Tells the driver that the node is still there.
  void send_noop() {
    pollfd socket{socket_.native_handle(), POLLOUT, 0};
    if (::poll(&socket, 1, 0) != 1) return;
    noop_due_us_ = in_ms(1000 * receive_timeout_seconds / 6);
    auto& out = session_.output();
    append_chunk_header(out, 0);
    error_code failed;
    sent(tls_stream_ ? asio::write(*tls_stream_, asio::buffer(out), failed)
                     : asio::write(socket_, asio::buffer(out), failed));
    if (failed) abort();
  }

  // ---- the routes

  void prepare_request() {
    const auto& wanted = session_.request();
    begin_request();
    request_.protocol = bolt_protocol;
    request_.method = wanted.method;
    request_.target = wanted.target;
    if (const auto& key = session_.authorization(); !key.empty()) request_.headers.push_back({"Authorization", key});
    if (!wanted.request_id.empty()) request_.headers.push_back({"X-Waggle-Request-Id", wanted.request_id});
    if (wanted.has_body) request_.headers.push_back({"Content-Type", packstream_type});
    if (wanted.body_follows)
      request_.unread = this;
    else if (wanted.has_body)
      take_body();
  }

  void take_body() {
    request_.body.swap(session_.body());
    request_.body.reserve(request_.body.size() + json_parser::padding);
  }

  asio::awaitable<void> call_route() {
    prepare_request();
    http_response response;
    if (check_head() == outcome::ready) {
      home_->in_flight.add(1);
      if (!session_.request().body_follows) begin_watching();
      try {
        response = co_await home_->handler.handle(request_);
      } catch (const std::exception& e) {
        response = fault(e.what());
      }
      watches_call_ = false;
      deadline_us = no_deadline;
      if (stopper_) co_await stopper_->wait_until_answered();
      stopper_.reset();
      home_->in_flight.subtract(1);
    } else {
      response = error_response(refusal_, request_.correlation_id);
      home_->handler.answered_by_server(request_, response.status, refusal_.code);
    }
    home_->requests.add(1);
    if (session_.request().body_follows) home_->handler.discard(std::exchange(request_.body, {}));
    if (session_.results().empty())
      result_pace_.start(steady_now_us());
    else if (response.status == 200)
      reserve_further_result(response);
    session_.complete({response.status, std::move(response.body), std::move(request_.memory)}, now_ms());
    if (session_.is_authenticated()) logon_due_us_ = no_deadline;
  }

  /// Rows leave without a request. While a result is open, `request_` is the last call.
  asio::awaitable<void> recheck_key() {
    const auto valid = co_await home_->handler.recheck_credential(request_);
    if (valid) co_return;
    auto response = error_response(valid.error(), request_.correlation_id);
    session_.revoke({response.status, std::move(response.body)});
  }

  /// A connection may hold one small response without a reservation. A transaction can have many open.
  void reserve_further_result(http_response& response) {
    if (response.body.size() > request_memory::free_bytes) return;
    if (const auto room = request_.memory->reserve_answer(request_memory::free_bytes + 1); !room)
      response = error_response(room.error(), request_.correlation_id);
  }

  /// The rest of a large RUN, once its sender is authenticated and admitted.
  asio::awaitable<result<void>> read(sender) override {
    request_.unread = nullptr;
    begin_body();
    while (!broken_) {
      if (const auto room = co_await reserve_input(); !room) co_return room;
      const auto step = session_.read_body(input_, now_ms());
      if (step == session::body_step::too_large) co_return failure(ec::payload_too_large);
      if (step == session::body_step::refused) co_return failure(ec::bad_request);
      if (step == session::body_step::complete) {
        take_body();
        begin_watching();
        co_return result<void>();
      }
      if (step == session::body_step::yield) {
        co_await asio::post(home_->context, asio::use_awaitable);
        continue;
      }
      const auto slowest_us =
          body_began_us_ + (options_.body_stall_timeout_ms + transfer_ms(session_.body().size())) * 1000;
      co_await receive(std::min(in_ms(options_.body_stall_timeout_ms), slowest_us));
      pace_.moved(input_.size(), steady_now_us());
    }
    co_return failure(ec::bad_request, "The connection ended before the message did");
  }

  /// Chunks do not announce their message's size, so the reservation grows in steps. The wait does not count against
  /// the client.
  asio::awaitable<result<void>> reserve_input() {
    constexpr std::size_t step_bytes_max = 1 << 20;
    const auto held = session_.body().size() + input_.size();
    if (held <= body_reserved_) co_return result<void>();
    body_reserved_ = held + std::min(held, step_bytes_max);
    const auto expected = std::max(body_reserved_, std::min(2 * held, options_.body_bytes_max));
    const auto asked_us = steady_now_us();
    auto room = co_await request_.memory->reserve_body(body_reserved_, expected);
    const auto waited_us = steady_now_us() - asked_us;
    body_began_us_ += waited_us;
    pace_.excuse(waited_us);
    co_return room;
  }

  const asio::ip::address peer_;
  const std::shared_ptr<asio::ssl::context> tls_context_;
  tcp_socket socket_;
  std::optional<asio::ssl::stream<tcp_socket&>> tls_stream_;
  session session_;
  read_buffer in_{resting_buffer_bytes};
  std::string ahead_;       ///< read during a call
  std::string_view input_;  ///< in `in_` or `ahead_`, and not yet read by the session
  transfer_pace result_pace_;
  std::shared_ptr<statement_stopper> stopper_;
  std::int64_t logon_due_us_ = no_deadline, noop_due_us_ = no_deadline;
  bool watches_call_ = false, input_has_ended_ = false;
  bool broken_ = false, waits_for_client_ = false, reply_waits_ = false;
};

}  // namespace

listener_protocol protocol_for(std::string agent, std::string advertised_address,
                               std::int64_t transaction_idle_seconds) {
  session_options common;
  common.agent = std::move(agent);
  common.advertised_address = std::move(advertised_address);
  common.keep_alive_ms = 1000 * transaction_idle_seconds / 4;
  common.small_message_bytes_max = request_memory::free_bytes;
  return [common](std::shared_ptr<shard> home, tcp_socket socket, const asio::ip::address& peer,
                  std::shared_ptr<asio::ssl::context> tls) {
    auto options = common;
    error_code ignored;
    options.connection_id = "bolt-" + new_uuid_v4();
    options.local_address = address_text(socket.local_endpoint(ignored));
    options.logon_bytes_max = home->options.header_bytes_max;
    options.run_bytes_max = home->options.body_bytes_max;
    auto& context = home->context;
    const auto made =
        std::make_shared<bolt_connection>(std::move(home), std::move(socket), peer, std::move(tls), std::move(options));
    // An exception closes this connection, and no other.
    asio::co_spawn(context, made->serve(), [made](const std::exception_ptr& thrown) {
      if (thrown) log_event(log_level::error, "bolt", "a connection failed");
    });
  };
}

}  // namespace waggle::bolt
