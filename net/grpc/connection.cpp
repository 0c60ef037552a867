#include "net/grpc/connection.hpp"

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <exception>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/log.hpp"
#include "net/grpc/call.hpp"
#include "net/grpc/http2_session.hpp"
#include "net/http/shard.hpp"

namespace waggle::grpc {
namespace {

namespace asio = boost::asio;
using boost::system::error_code;

constexpr std::size_t read_bytes = 32 * 1024;
constexpr std::size_t write_bytes = 128 * 1024;
constexpr std::int64_t pace_check_us = 250'000;
/// A call that its client resets still runs to its end, so resets must not make room for ever more of them.
constexpr std::size_t running_calls_max = 2 * http2_session::streams_max;

std::int64_t after_ms(std::int64_t from_us, std::int64_t ms) { return from_us + ms * 1000; }

class grpc_connection final : public connection,
                              private http2_events,
                              private call_channel,
                              public std::enable_shared_from_this<grpc_connection> {
 public:
  grpc_connection(std::shared_ptr<shard> home, tcp_socket socket, const asio::ip::address& peer,
                  std::shared_ptr<asio::ssl::context> tls, rest::codec_handler& routes,
                  qdrant::collection_services services)
      : home_(std::move(home)),
        routes_(routes),
        services_(std::move(services)),
        tls_context_(std::move(tls)),
        socket_(std::move(socket)),
        session_(*this, home_->options.header_bytes_max) {
    client_.address = peer.is_v4() ? ip_address::from_v4(peer.to_v4().to_bytes()) : ip_address(peer.to_v6().to_bytes());
    client_.address_text = client_.address.to_string();
    if (tls_context_) tls_.emplace(socket_, *tls_context_);
  }
  ~grpc_connection() override {
    calls_.clear();
    home_->gate->open.fetch_sub(1, std::memory_order_relaxed);
  }

  /// An exception closes this connection, and no other.
  void spawn(asio::awaitable<void> work) {
    asio::co_spawn(home_->context, std::move(work), [self = shared_from_this()](const std::exception_ptr& thrown) {
      if (!thrown) return;
      log_event(log_level::error, "grpc", "a connection failed");
      self->abort();
    });
  }

  asio::awaitable<void> serve() {
    const auto self = shared_from_this();
    if (home_->stopped) co_return;
    const registration registered(*this);
    error_code failed;
    if (socket_.set_option(asio::ip::tcp::no_delay(true), failed) || socket_.non_blocking(true, failed)) co_return;
    deadline_us = after_ms(steady_now_us(), home_->options.header_read_timeout_ms);
    if (tls_) {
      co_await tls_->async_handshake(asio::ssl::stream_base::server, asio::redirect_error(asio::use_awaitable, failed));
      if (failed) co_return;
      client_.tls = true;
      client_.certificate = certificate_of_client(tls_->native_handle());
    }
    phase_ = phase::open;
    last_active_us_ = steady_now_us();
    if (home_->draining) go_away();
    flush();
    co_await read_frames();
  }

  // ---- the shard's side

  void expire() override {
    const auto now_us = steady_now_us();
    if (phase_ != phase::open || now_us > std::min(headers_due_us_, write_due_us_)) return abort();
    for (const auto& [id, one] : calls_) one->check_pace(now_us);
    const auto idle_until_us = after_ms(last_active_us_, home_->options.keepalive_ms);
    if (calls_.empty() && now_us >= idle_until_us) go_away();
    deadline_us = calls_.empty() && !writing_ ? idle_until_us : now_us + pace_check_us;
    flush();
  }

  void begin_drain() override {
    if (phase_ == phase::handshake) return abort();
    go_away();
    flush();
  }

  std::int64_t idle_since_us() const override {
    return phase_ == phase::open && !going_away_ && calls_.empty() && !writing_ ? last_active_us_ : no_deadline;
  }

  void abort() override {
    phase_ = phase::closed;
    deadline_us = no_deadline;
    error_code ignored;
    std::ignore = socket_.close(ignored);
  }

  bool must_yield(std::int64_t) override { return false; }  // `expire` cancels only the call at fault

 private:
  enum class phase : std::uint8_t { handshake, open, lingering, closed };

  class registration {
   public:
    explicit registration(grpc_connection& owner) : owner_(owner) { owner_.home_->add(owner_); }
    ~registration() {
      owner_.home_->remove(owner_);
      owner_.abort();
      for (const auto& [id, one] : std::exchange(owner_.calls_, {})) one->close();
    }
    registration(const registration&) = delete;
    registration& operator=(const registration&) = delete;

   private:
    grpc_connection& owner_;
  };

  // ---- reading

  asio::awaitable<void> read_frames() {
    std::vector<char> in(read_bytes);
    for (error_code failed; phase_ != phase::closed;) {
      std::size_t bytes = 0;
      if (tls_)
        bytes = co_await tls_->async_read_some(asio::buffer(in), asio::redirect_error(asio::use_awaitable, failed));
      else
        bytes = co_await socket_.async_read_some(asio::buffer(in), asio::redirect_error(asio::use_awaitable, failed));
      if (failed) co_return;
      if (phase_ != phase::open) continue;
      if (!session_.receive({in.data(), bytes})) co_return;
      // One call for each turn of the loop, so that a connection with many streams gets no more than any other.
      for (std::size_t next = 0; next < complete_.size() && phase_ == phase::open; ++next) {
        if (next > 0) co_await asio::post(home_->context, asio::use_awaitable);
        if (const auto found = calls_.find(complete_[next]); found != calls_.end()) spawn(run_call(found->second));
      }
      complete_.clear();
      flush();
    }
  }

  asio::awaitable<void> run_call(std::shared_ptr<call> one) {
    const auto self = shared_from_this();
    const auto running = std::move(one);  // it must be destroyed before its connection
    ++running_calls_;
    co_await running->run(routes_, services_);
    --running_calls_;
  }

  call* find_call(stream_id id) {
    const auto found = calls_.find(id);
    return found == calls_.end() ? nullptr : found->second.get();
  }

  void stream_opened(stream_id id) override {
    if (running_calls_ >= running_calls_max || holds_too_much()) return session_.refuse(id);
    call_channel& channel = *this;
    calls_.emplace(id, std::make_shared<call>(home_, channel, id, client_));
    newest_stream_ = id;
    const auto now_us = steady_now_us();
    headers_due_us_ = after_ms(now_us, home_->options.header_read_timeout_ms);
    deadline_us = std::min(deadline_us, now_us + pace_check_us);
  }
  void header_received(stream_id id, std::string_view name, std::string_view value) override {
    if (auto* one = find_call(id)) one->add_header(name, value);
  }
  void headers_ended(stream_id id) override {
    headers_due_us_ = no_deadline;
    complete_.push_back(id);
  }
  void data_received(stream_id id, std::string_view bytes) override {
    if (auto* one = find_call(id)) one->add_data(bytes);
  }
  void request_ended(stream_id id) override {
    if (auto* one = find_call(id)) one->end_request();
  }
  std::size_t fill(stream_id id, std::span<char> buffer, bool& last) override {
    auto* one = find_call(id);
    return one != nullptr ? one->fill(buffer, last) : 0;
  }
  void stream_closed(stream_id id) override {
    const auto ended = calls_.extract(id);
    if (ended.empty()) return;
    ended.mapped()->close();
    last_active_us_ = steady_now_us();
    if (id == newest_stream_) headers_due_us_ = no_deadline;  // malformed headers never end
  }

  // ---- the calls' side

  http2_session& http2() override { return session_; }

  void count_unreserved(std::size_t before, std::size_t after) override {
    unreserved_ += after - before;
    home_->gate->unproven_body_bytes.fetch_add(after - before, std::memory_order_relaxed);
  }

  /// Each connection may hold what one of HTTP/1.1 may, whatever the others do.
  bool holds_too_much() const override {
    return unreserved_ > 2 * request_memory::free_bytes &&
           home_->gate->unproven_body_bytes.load(std::memory_order_relaxed) > home_->options.unproven_body_bytes_max;
  }

  // ---- writing

  void flush() override {
    if (writing_ || phase_ != phase::open) return;
    if (!session_.send(out_, write_bytes)) return abort();
    if (!tls_ && !out_.empty() && out_.size() < write_bytes) {
      error_code would_block;
      out_.erase(0, socket_.write_some(asio::buffer(out_), would_block));
    }
    if (!out_.empty()) return write_later();
    if (out_.capacity() > read_bytes) std::string().swap(out_);
    if (session_.is_over()) linger();
  }

  void write_later() {
    writing_ = true;
    const auto now_us = steady_now_us();
    write_due_us_ = after_ms(now_us, home_->options.write_stall_timeout_ms);
    deadline_us = std::min(deadline_us, now_us + pace_check_us);
    auto written = [self = shared_from_this()](const error_code& failed, std::size_t) {
      self->writing_ = false;
      self->write_due_us_ = no_deadline;
      self->out_.clear();
      if (failed) return self->abort();
      try {
        self->flush();
      } catch (const std::exception&) {
        self->abort();
      }
    };
    if (tls_)
      asio::async_write(*tls_, asio::buffer(out_), std::move(written));
    else
      asio::async_write(socket_, asio::buffer(out_), std::move(written));
  }

  void go_away() {
    if (!std::exchange(going_away_, true)) session_.go_away();
  }

  /// Closing while the client still sends would reset the connection, and could destroy a response on its way.
  void linger() {
    phase_ = phase::lingering;
    if (error_code failed; socket_.shutdown(tcp_socket::shutdown_send, failed)) return abort();
    deadline_us = std::max(steady_now_us() + pace_check_us, after_ms(last_active_us_, home_->options.linger_ms));
  }

  const std::shared_ptr<shard> home_;
  rest::codec_handler& routes_;
  const qdrant::collection_services services_;
  const std::shared_ptr<asio::ssl::context> tls_context_;
  tcp_socket socket_;
  std::optional<asio::ssl::stream<tcp_socket&>> tls_;
  client_facts client_;
  http2_session session_;
  std::map<stream_id, std::shared_ptr<call>> calls_;  ///< of the open streams
  std::vector<stream_id> complete_;                   ///< whose headers have come, and that have not started yet
  stream_id newest_stream_ = 0;
  std::string out_;
  phase phase_ = phase::handshake;
  bool writing_ = false, going_away_ = false;
  std::size_t running_calls_ = 0, unreserved_ = 0;
  std::int64_t last_active_us_ = 0, headers_due_us_ = no_deadline, write_due_us_ = no_deadline;
};

}  // namespace

listener_protocol protocol_for(rest::codec_handler& routes, const qdrant::collection_services& services) {
  static_cast<void>(all_methods());  // no call shall wait for the tables
  return [&routes, services](std::shared_ptr<shard> home, tcp_socket socket, const asio::ip::address& peer,
                             std::shared_ptr<asio::ssl::context> tls) {
    const auto made =
        std::make_shared<grpc_connection>(std::move(home), std::move(socket), peer, std::move(tls), routes, services);
    made->spawn(made->serve());
  };
}

}  // namespace waggle::grpc
