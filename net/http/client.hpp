#pragma once
// An HTTP/1.1 client for calls to other services (embedding endpoints). A call is a coroutine on its caller's
// io_context: nothing blocks, one deadline covers name look-up, connecting, TLS, sending and the whole answer, and
// connections are kept open and used again. TLS certificates are checked against the system's store (or SSL_CERT_FILE).
// Redirects are not followed. Any thread; destroy it before the io_contexts that its calls ran on.
#include <boost/asio/awaitable.hpp>
#include <boost/asio/ssl/context.hpp>
#include <memory>
#include <string>
#include <vector>

#include "base/error.hpp"
#include "net/http/types.hpp"

namespace waggle {

struct http_client_url {
  bool tls = false;
  std::string host;    ///< without brackets
  std::string port;
  std::string target;  ///< path and query
};
/// http://host[:port][/path] or https://…, without user name; validation_error otherwise.
result<http_client_url> parse_http_url(std::string_view url);
/// The value of the Host header: an IPv6 address in brackets, and the port unless it is the scheme's default.
std::string host_header(const http_client_url& url);

struct http_client_reply {
  int status = 0;
  std::vector<http_header> headers;
  std::string body;
};

/// Takes an answer while it comes. On the context of the call, as long as it lasts.
class http_reply_sink {
 public:
  virtual ~http_reply_sink() = default;
  /// `head`: without a body. `bytes`: how long the body will be, if that is known. `stop` ends the call. False: the answer is gathered, and
  /// given back whole.
  virtual bool begin(const http_client_reply& head, std::optional<std::uint64_t> bytes, std::function<void()> stop) = 0;
  /// False: no more is wanted.
  virtual boost::asio::awaitable<bool> take(std::string piece) = 0;
};

struct http_client_request {
  std::string_view method = "POST";  ///< POST and others with a JSON body, or GET
  http_client_url url;
  std::string body;
  std::vector<http_header> headers;
  std::string server_name;  ///< whom the TLS certificate must name; "": the url's host
  int timeout_ms = 10000;
  bool repeatable = true;  ///< False: it is sent at most once.
  std::size_t answer_bytes_max = std::size_t{1} << 20;
  std::shared_ptr<http_reply_sink> sink;  ///< what it takes has no limit in size, and none in time but for each silence of a minute
};
/// The first of that name, any case; "" when there is none.
std::string find_header(const std::vector<http_header>& headers, std::string_view name);

class http_client {
 public:
  /// For outside services: follows HTTPS_PROXY and NO_PROXY.
  http_client();
  /// The same, keeping at most `idle_max` connections per host for reuse, each for `idle_seconds`.
  http_client(std::size_t idle_max, int idle_seconds);
  /// With certificates of its own, and its own idea of whom to trust (null: the system's). Uses no proxy.
  explicit http_client(std::shared_ptr<boost::asio::ssl::context> tls);
  ~http_client();
  http_client(const http_client&) = delete;
  http_client& operator=(const http_client&) = delete;

  /// Any status is a success. Errors: deadline_exceeded, io_error; their
  /// `message` says what happened without naming an address, `log_text` is "phase: detail".
  /// Interim (1xx) responses are skipped. If a kept connection turns out to be stale, a repeatable request is sent again on a new one.
  boost::asio::awaitable<result<http_client_reply>> call(http_client_request request);

 private:
  struct core;
  std::unique_ptr<core> core_;
};

}  // namespace waggle
