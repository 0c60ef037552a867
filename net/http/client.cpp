#include "net/http/client.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/ssl.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/beast/core.hpp>
#include <boost/beast/http.hpp>
#include <boost/beast/ssl.hpp>
#include <algorithm>
#include <chrono>
#include <map>
#include <mutex>
#include <tuple>

#include "base/url.hpp"
#include "net/http/chunk_end_guard.hpp"
#include "net/http/growing_body.hpp"
#include "net/http/https_proxy.hpp"
#include "net/http/name_lookup.hpp"

namespace waggle {
namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = beast::http;
using asio::ip::tcp;
using beast::error_code;

namespace {
using steady = std::chrono::steady_clock;
constexpr std::size_t idle_connections_max = 128;           ///< per origin and io_context; twice what a tenant's searches over shards take
constexpr auto idle_connection_max = std::chrono::seconds(20);  ///< services commonly close after 30 to 60
constexpr std::size_t answer_head_bytes_max = 16 * 1024;
constexpr int interim_responses_max = 64;
constexpr auto silence_max = std::chrono::seconds(60);  ///< in an answer that a sink takes

/// One connection. The TLS stream wraps the same socket type; exactly one of the two exists.
struct connection {
  connection(asio::any_io_executor executor, asio::ssl::context* tls) {
    if (tls)
      secure.emplace(std::move(executor), *tls);
    else
      plain.emplace(std::move(executor));
  }
  beast::tcp_stream& tcp() { return secure ? secure->next_layer() : *plain; }
  /// False if the server has closed the connection or sent bytes that nobody asked for, which would be taken for the next
  /// response. It reads through TLS, which has buffers of its own, and does not block.
  bool is_quiet() {
    char byte = 0;
    error_code code;
    secure ? secure->read_some(asio::buffer(&byte, 1), code) : plain->read_some(asio::buffer(&byte, 1), code);
    return code == asio::error::would_block && !(secure && SSL_has_pending(secure->native_handle()));
  }

  std::optional<beast::tcp_stream> plain;
  std::optional<beast::ssl_stream<beast::tcp_stream>> secure;
  beast::flat_buffer buffer;
  steady::time_point idle_since;
  std::string last_request_id;
};
using connection_ptr = std::unique_ptr<connection>;

failure failed(const char* phase, const error_code& code, const char* message, failure_reason reason = failure_reason::none) {
  failure f(ec::io_error, message);
  if (code == beast::error::timeout) f = failure(ec::deadline_exceeded, "no answer in time");
  f.reason = reason;
  f.log_text = std::string(phase) + ": " + code.message();
  return f;
}

std::string bracketed(const std::string& host) { return host.find(':') == std::string::npos ? host : "[" + host + "]"; }

http::request<http::string_body> compose(const http_client_request& in) {
  http::request<http::string_body> out{http::string_to_verb(in.method), in.url.target, 11};
  out.set(http::field::host, host_header(in.url));
  out.set(http::field::user_agent, "waggle/" WAGGLE_VERSION);
  if (in.method != "GET" && in.method != "CONNECT") out.set(http::field::content_type, "application/json");
  out.set(http::field::accept, "application/json");
  for (const auto& h : in.headers) out.set(h.name, h.value);
  out.body() = in.body;
  out.prepare_payload();
  return out;
}

/// What one try came to.
struct attempt {
  result<http_client_reply> outcome = failure(ec::internal_error);
  bool stale = false;  ///< On a kept connection, the outcome is no response to this request.
  bool keep_alive = false;
};

bool is_interim(const http::response<growing_body>& response) { return response.result_int() < 200; }

/// False if the server may disagree with the parser about where the response ends.
bool has_certain_end(const http::response<growing_body>& response) {
  const bool encoded = response.count(http::field::transfer_encoding) > 0;
  const auto length = response[http::field::content_length];
  const bool bodiless = response.result_int() == 204 || response.result_int() == 304;
  return bodiless ? !encoded && (length.empty() || length == "0") : !encoded || length.empty();
}

http_client_reply head_of(const http::response<growing_body>& response) {
  http_client_reply head{static_cast<int>(response.result_int()), {}, {}};
  for (const auto& h : response) head.headers.push_back({std::string(h.name_string()), std::string(h.value())});
  return head;
}

/// Gives pieces of the body to who takes them, if anybody does.
class diversion {
 public:
  diversion(const http_client_request& of, connection& from) : to_(of.sink.get()), from_(from), bytes_max_(of.answer_bytes_max) {}
  /// An error ends the call.
  asio::awaitable<error_code> divert(http::response_parser<growing_body>& parser) {
    if (!to_ || !parser.is_header_done() || is_interim(parser.get())) co_return error_code();
    if (!begun_) {
      std::optional<std::uint64_t> bytes;
      if (const auto length = parser.content_length()) bytes = *length;
      begun_ = to_->begin(head_of(parser.get()), bytes, [this] { from_.tcp().close(); });
      if (!begun_) {
        to_ = nullptr;
        parser.body_limit(bytes_max_);
        co_return bytes.value_or(0) > bytes_max_ ? http::error::body_limit : error_code();
      }
    }
    std::string piece;
    piece.swap(parser.get().body());
    const bool goes_on = piece.empty() || co_await to_->take(std::move(piece));
    from_.tcp().expires_after(silence_max);
    co_return goes_on ? error_code() : asio::error::operation_aborted;
  }

 private:
  http_reply_sink* to_;
  connection& from_;
  const std::size_t bytes_max_;
  bool begun_ = false;
};

/// Reads one answer. Not by Beast's async_read, which aborts the process where a chunked body arrives in small pieces.
template <class Stream>
asio::awaitable<error_code> read_answer(Stream& stream, connection& c, http::response_parser<growing_body>& parser, diversion& pieces) {
  constexpr std::size_t read_bytes = 16 * 1024;
  chunk_end_guard guard;
  error_code code;
  bool more = c.buffer.size() == 0;
  while (!parser.is_done()) {
    if (more || guard.offers_too_little(c.buffer.size())) {
      const auto n = co_await stream.async_read_some(c.buffer.prepare(read_bytes),
                                                     asio::redirect_error(asio::use_awaitable, code));
      c.buffer.commit(n);
      if (code == asio::error::eof || code == asio::ssl::error::stream_truncated) {
        if (!parser.got_some()) co_return http::error::end_of_stream;
        code = {};
        parser.put_eof(code);
        co_return code;
      }
      if (code) co_return code;
      if (guard.offers_too_little(c.buffer.size())) continue;
    }
    const auto taken = parser.put(c.buffer.data(), code);
    c.buffer.consume(taken);
    more = code == http::error::need_more || c.buffer.size() == 0;
    guard.parsed(code == http::error::need_more, parser.is_header_done() && parser.chunked());
    if (code && code != http::error::need_more) co_return code;
    code = co_await pieces.divert(parser);
    if (code) co_return code;
  }
  co_return code;
}

/// Reads up to the final response, which `parser` then holds. `interim` counts the responses before it (RFC 9110 §15.2).
template <class Stream>
asio::awaitable<error_code> read_final(Stream& stream, connection& c, const http_client_request& in,
                                       std::optional<http::response_parser<growing_body>>& parser, int& interim) {
  diversion pieces(in, c);
  for (; interim <= interim_responses_max; ++interim) {
    parser.emplace();
    parser->header_limit(answer_head_bytes_max);
    parser->skip(in.method == "HEAD" || in.method == "CONNECT");
    if (in.sink)
      parser->body_limit(boost::none);
    else
      parser->body_limit(in.answer_bytes_max);
    const auto code = co_await read_answer(stream, c, *parser, pieces);
    if (code || !is_interim(parser->get())) co_return code;
    // No request asks for an upgrade, and what follows a 101 is not HTTP.
    if (parser->get().result() == http::status::switching_protocols) co_return http::error::bad_status;
  }
  co_return http::error::header_limit;
}

template <class Stream>
asio::awaitable<attempt> exchange(Stream& stream, connection& c, const http_client_request& in) {
  attempt made;
  error_code code;
  const auto request = compose(in);
  const auto previous_id = std::exchange(c.last_request_id, find_header(in.headers, "X-Request-Id"));
  co_await http::async_write(stream, request, asio::redirect_error(asio::use_awaitable, code));
  // A service that refuses a body early answers and closes: its answer says more than our broken pipe.
  if (code && code != asio::error::broken_pipe && code != asio::error::connection_reset) {
    made.outcome = failed("send", code, "the connection broke");
    made.stale = code != beast::error::timeout;
    co_return made;
  }
  const bool sent_whole = !code;
  std::optional<http::response_parser<growing_body>> parser;
  int interim = 0;
  code = co_await read_final(stream, c, in, parser, interim);
  if (code) {
    made.stale = interim == 0 && !parser->got_some() && code != beast::error::timeout;
    const bool large = code == http::error::body_limit || code == http::error::header_limit;
    // In TLS 1.3, a server judges the client's certificate after the client has finished its handshake.
    const bool revoked = code.category() == asio::error::get_ssl_category() &&
                         ERR_GET_REASON(static_cast<unsigned long>(code.value())) == SSL_R_SSLV3_ALERT_CERTIFICATE_REVOKED;
    made.outcome = large ? failed("answer", code, "the answer is too large", failure_reason::response_too_large)
                         : failed("answer", code, "the connection broke", revoked ? failure_reason::certificate_revoked : failure_reason::none);
    co_return made;
  }
  auto response = parser->release();
  // A duplicate that arrives after the next request was sent can only be recognised if the server echoes the ID.
  if (!previous_id.empty() && previous_id != c.last_request_id && response["X-Request-Id"] == previous_id) {
    made.outcome = failed("answer", http::error::bad_value, "it answered an earlier request");
    made.stale = !in.sink;
    co_return made;
  }
  // Some servers send a 408 when they close an idle connection, and it can cross the next request.
  const bool timed_out = response.result() == http::status::request_timeout;
  made.stale = timed_out && !in.sink;
  made.keep_alive = sent_whole && !timed_out && parser->keep_alive() && has_certain_end(response) && c.buffer.size() == 0;
  auto reply = head_of(response);
  reply.body = std::move(response.body());
  made.outcome = std::move(reply);
  co_return made;
}

asio::awaitable<result<void>> connect_to(connection& c, const http_client_url& url, steady::time_point deadline) {
  const auto found = co_await resolve_host(url.host, url.port, deadline);
  auto code = found.error;
  if (code == asio::error::timed_out) code = beast::error::timeout;
  if (code) co_return failed("name lookup", code, "it can't be reached");
  co_await c.tcp().async_connect(found.endpoints, asio::redirect_error(asio::use_awaitable, code));
  if (!code) c.tcp().socket().non_blocking(true, code);  // for is_quiet
  if (code) co_return failed("connect", code, "it can't be reached");
  c.tcp().socket().set_option(tcp::no_delay(true), code);
  co_return result<void>{};
}

failure blame_proxy(failure f) {
  f.message = "HTTPS_PROXY: " + f.message;
  f.log_text = "proxy " + f.log_text;
  return f;
}

/// Opens a tunnel (RFC 9110 §9.3.6). The proxy resolves the name.
asio::awaitable<result<void>> connect_through(connection& c, const http_client_url& url, const https_proxy& proxy,
                                              steady::time_point deadline) {
  const auto server = proxy.server();
  if (!server) co_return server.error();
  const auto connected = co_await connect_to(c, server->url, deadline);
  if (!connected) co_return blame_proxy(connected.error());
  http_client_request request;
  request.method = "CONNECT";
  request.url.target = bracketed(url.host) + ":" + url.port;
  request.headers.push_back({"Host", request.url.target});
  if (!server->authorization.empty()) request.headers.push_back({"Proxy-Authorization", server->authorization});
  const auto made = co_await exchange(c.tcp(), c, request);
  if (!made.outcome) co_return blame_proxy(made.outcome.error());
  // Bytes left in the buffer would later be parsed as if they had come over TLS.
  const bool accepted = made.outcome->status / 100 == 2;
  if (accepted && c.buffer.size() == 0) co_return result<void>{};
  failure refused(ec::io_error, accepted ? "it sent data before the TLS handshake"
                                         : "it refused the tunnel with status " + std::to_string(made.outcome->status));
  refused.log_text = "CONNECT: " + refused.message;
  co_return blame_proxy(std::move(refused));
}

asio::awaitable<result<void>> open(connection& c, const http_client_url& url, const std::string& server_name,
                                   const https_proxy& proxy, steady::time_point deadline) {
  auto connecting = proxy.applies_to(url) ? connect_through(c, url, proxy, deadline) : connect_to(c, url, deadline);
  auto connected = co_await std::move(connecting);
  if (!connected || !c.secure) co_return connected;
  error_code code;
  // RFC 6066 §3 allows no address as the server name. The certificate is checked against it all the same.
  if (!ip_address::parse(server_name)) SSL_set_tlsext_host_name(c.secure->native_handle(), server_name.c_str());
  c.secure->set_verify_callback(asio::ssl::host_name_verification(server_name));
  co_await c.secure->async_handshake(asio::ssl::stream_base::client, asio::redirect_error(asio::use_awaitable, code));
  if (code) co_return failed("TLS handshake", code, "its TLS certificate is not accepted, or it speaks no TLS", failure_reason::tls_failed);
  co_return result<void>{};
}

}  // namespace

std::string find_header(const std::vector<http_header>& headers, std::string_view name) {
  const auto found = std::find_if(headers.begin(), headers.end(), [name](const auto& h) { return equals_ignoring_case(h.name, name); });
  return found == headers.end() ? std::string() : found->value;
}

std::string host_header(const http_client_url& url) {
  return url.port == (url.tls ? "443" : "80") ? bracketed(url.host) : bracketed(url.host) + ":" + url.port;
}

result<http_client_url> parse_http_url(std::string_view url) {
  const auto parts = split_url(url);
  if (!parts) return failure::validation("url", parts.error().message);
  http_client_url out;
  out.tls = parts->tls;
  out.host = parts->host;
  out.port = !parts->port.empty() ? parts->port : out.tls ? "443" : "80";
  out.target = parts->rest.starts_with('/') ? parts->rest : "/" + parts->rest;
  return out;
}

struct http_client::core {
  /// A connection may only be used on the context that it was made on.
  using origin = std::tuple<asio::execution_context*, bool, std::string, std::string, std::string>;

  explicit core(std::shared_ptr<asio::ssl::context> context) : tls(std::move(context)) {}

  connection_ptr take(const origin& o) {
    auto c = take_newest(o);
    while (c && !c->is_quiet()) c = take_newest(o);
    return c;
  }
  connection_ptr take_newest(const origin& o) {
    const std::lock_guard lock(mutex);
    auto& list = idle[o];
    if (list.empty()) return nullptr;
    auto newest = std::move(list.back());
    list.pop_back();
    if (steady::now() - newest->idle_since > idle_time_max) list.clear(), newest.reset();
    return newest;
  }
  void give(const origin& o, connection_ptr c) {
    const std::lock_guard lock(mutex);
    c->idle_since = steady::now();
    c->tcp().expires_never();
    auto& list = idle[o];
    list.erase(list.begin(), std::ranges::find_if(list, [&](const auto& one) { return c->idle_since - one->idle_since <= idle_time_max; }));
    if (list.size() < idle_connections_max && host_has_room(o, c->idle_since)) list.push_back(std::move(c));
  }
  /// Expired connections do not count: only their own context may close them.
  bool host_has_room(const origin& o, steady::time_point now) const {
    if (!idle_per_host_max) return true;
    std::size_t kept = 0;
    for (const auto& [other, list] : idle)
      if (std::get<2>(other) == std::get<2>(o))
        for (const auto& one : list) kept += now - one->idle_since <= idle_time_max;
    return kept < *idle_per_host_max;
  }

  const std::shared_ptr<asio::ssl::context> tls;
  https_proxy proxy;
  std::optional<std::size_t> idle_per_host_max;
  std::chrono::seconds idle_time_max = idle_connection_max;
  std::mutex mutex;
  std::map<origin, std::vector<connection_ptr>> idle;
};

namespace {
std::shared_ptr<asio::ssl::context> usual_context() {
  auto tls = std::make_shared<asio::ssl::context>(asio::ssl::context::tls_client);
  tls->set_default_verify_paths();
  tls->set_verify_mode(asio::ssl::verify_peer);
  SSL_CTX_set_min_proto_version(tls->native_handle(), TLS1_2_VERSION);
  return tls;
}

/// Parsing the system's CA certificates takes a tenth of a second, so all clients share them, from the first https call.
asio::ssl::context* or_system_context(const std::shared_ptr<asio::ssl::context>& own) {
  if (own) return own.get();
  static const auto shared = usual_context();
  return shared.get();
}
}  // namespace

http_client::http_client() : http_client(std::shared_ptr<asio::ssl::context>()) { core_->proxy = https_proxy::from_environment(); }
http_client::http_client(std::shared_ptr<asio::ssl::context> tls) : core_(std::make_unique<core>(std::move(tls))) {}
http_client::http_client(std::size_t idle_max, int idle_seconds) : http_client() {
  core_->idle_per_host_max = idle_max;
  core_->idle_time_max = std::chrono::seconds(idle_seconds);
}
http_client::~http_client() = default;

asio::awaitable<result<http_client_reply>> http_client::call(http_client_request request) {
  const auto deadline = steady::now() + std::chrono::milliseconds(request.timeout_ms);
  const auto executor = co_await asio::this_coro::executor;
  // Kept connections belong to an io_context's thread, so a call from a strand is made there.
  if (executor.target_type() != typeid(asio::io_context::executor_type)) {
    auto& context = static_cast<asio::io_context&>(asio::query(executor, asio::execution::context));
    auto calling = asio::co_spawn(context, call(std::move(request)), asio::use_awaitable);
    co_return co_await std::move(calling);
  }
  const auto& url = request.url;
  const auto& server_name = request.server_name.empty() ? url.host : request.server_name;
  const core::origin origin(&asio::query(executor, asio::execution::context), url.tls, url.host, url.port, server_name);
  for (auto c = core_->take(origin);; c = nullptr) {
    const bool used_before = c != nullptr;
    if (!c) c = std::make_unique<connection>(executor, url.tls ? or_system_context(core_->tls) : nullptr);
    c->tcp().expires_at(deadline);
    if (!used_before)
      if (auto opened = co_await open(*c, url, server_name, core_->proxy, deadline); !opened) co_return opened.error();
    attempt made;
    if (c->secure)
      made = co_await exchange(*c->secure, *c, request);
    else
      made = co_await exchange(*c->plain, *c, request);
    if (made.outcome && made.keep_alive) core_->give(origin, std::move(c));
    if (!used_before || !made.stale || !request.repeatable) co_return std::move(made.outcome);
  }
}

}  // namespace waggle
