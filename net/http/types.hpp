#pragma once
// What the HTTP server hands to the node and gets back. A request is decoded before the handler sees it; a response is
// data, the server adds every header that the contract asks of all answers (auth.md §12) and writes it. A request
// belongs to its connection and is reused for the next one: the handler may move from it, but must not keep a reference
// after its coroutine ended. Connections stay on the thread of their io_context.
#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "auth/ip_address.hpp"
#include "base/error.hpp"
#include "base/json.hpp"
#include "net/http/request_memory.hpp"

namespace waggle {

struct http_header {
  std::string name;
  std::string value;
};
struct http_header_view {
  std::string_view name;
  std::string_view value;
};
struct http_parameter {
  std::string name;
  std::string value;
};

/// What the other side of a TLS connection has shown, and was accepted there.
struct shown_certificate {
  std::string name;    ///< its subject's common name
  std::string digest;  ///< SHA-256 of its DER form, lower-case hex
};

/// From whom a body is taken.
enum class sender : std::uint8_t {
  known,
  unproven,  ///< all such bodies that are on their way have a bound of their own
};

/// The rest of a request whose head alone has been read.
class http_body_source {
 public:
  /// Reads the body into the request. After a failure (400, 408, 413, 415, 429, 503) the connection ends with the answer.
  virtual boost::asio::awaitable<result<void>> read(sender from) = 0;

 protected:
  ~http_body_source() = default;
};

struct http_response;
struct principal;

/// Sends an answer while it is being made: for bodies that take long, have no end yet, or are larger than memory should hold.
/// What the handler returns after `begin` is the last piece of the body; when that is an error, or the body has not the length
/// that was announced, the connection is cut off, so that nobody takes a part for the whole. Such an answer ends its connection.
class http_answer_stream {
 public:
  enum class news : std::uint8_t {
    client_gone,     ///< nobody reads what is sent from now on
    server_closing,  ///< an answer without an end of its own should end
  };
  /// Sends the head, with `head.body` as the first piece. `bytes`: of the whole body, if known. `told` may be called until
  /// `tell_no_more`, or the handler's end. False, and nothing is sent, when the server has as many such answers as it may have.
  virtual bool begin(http_response head, std::optional<std::uint64_t> bytes, std::function<void(news)> told) = 0;
  virtual void tell_no_more() = 0;
  /// Adds a piece to what is on its way, without waiting. Not "", which would say nothing.
  virtual void send(std::string_view piece) = 0;
  /// Waits until no more than the last piece is on its way; false when the client is gone. Whoever sends much asks each time.
  virtual boost::asio::awaitable<bool> taken() = 0;
  /// Instead of all that: sends the whole answer, for a handler that has only its books left to do. What it returns is not looked at.
  /// After `begin` it does nothing.
  virtual void answer(http_response& whole) = 0;

 protected:
  ~http_answer_stream() = default;
};

/// In an answer from one node to another: it ends only when its client leaves.
inline constexpr std::string_view endless_header = "X-Waggle-Endless";

struct http_request {
  std::string_view method;  ///< as sent, but "GET" for HEAD
  bool head = false;        ///< the client asked with HEAD: answer as for GET, the server drops the body
  std::string target;       ///< request target as sent: path and query
  std::string raw_path;     ///< path as sent, without query and prefix stripping (request signing needs it)
  std::string raw_query;    ///< query as sent, without '?'
  /// Path split at '/', then each part percent-decoded once; a leading "api", then a leading "v1" and one trailing '/'
  /// are gone. Well-formed UTF-8 without NUL.
  std::vector<std::string> segments;
  std::vector<http_parameter> parameters;  ///< decoded ('+' is a space), in order
  std::vector<http_header_view> headers;   ///< in order; views live as long as the request
  std::string body;                        ///< decoded; `json_parser::padding` bytes of capacity follow it
  http_body_source* unread = nullptr;      ///< gives `body`, once; null: it is here already
  http_answer_stream* stream = nullptr;    ///< for handlers that begin the answer before they end; null: they can't
  std::shared_ptr<request_memory> memory;  ///< set by the handler; null: only the server's own limits apply
  std::int64_t answered_steady_us = 0;     ///< when they did
  std::string correlation_id;              ///< the client's, or a fresh UUIDv7
  ip_address peer;                         ///< TCP peer; with a proxy in between, the proxy
  ip_address client;                       ///< whose request it is (contract auth.md §8)
  std::string client_address;              ///< `client` as text
  bool tls = false;
  std::shared_ptr<const shown_certificate> certificate;  ///< the client's; null: it showed none
  bool identified_before = false;  ///< who sent it is asked again: it neither counts as another use, nor is a signature looked at twice
  std::shared_ptr<const principal> refused_as;  ///< who has proven itself, and named a user whom it may not act for: for the audit log alone
  bool from_peer = false;  ///< another node of the cluster has passed it on: it goes no further
  std::string_view protocol = "rest";  ///< that the client spoke, whose request became this one
  std::string_view grpc_method;        ///< its path, while the body is a gRPC message; static storage
  std::string write_id;    ///< X-Waggle-Request-Id of a write that came without, when it may be sent twice
  std::int64_t arrived_steady_us = 0;   ///< when the head was complete; of an incomplete one, when it began
  std::int64_t deadline_steady_us = 0;  ///< the handler answers DEADLINE_EXCEEDED when this passes

  /// First header of that name, any case.
  std::optional<std::string_view> header(std::string_view name) const;
  /// First query parameter of exactly that name.
  std::optional<std::string_view> parameter(std::string_view name) const;

  std::string head_bytes;  ///< what `method` and `headers` point into; the reader's
};

struct http_response {
  int status = 200;
  std::string_view content_type = "application/json";  ///< static storage; empty = no Content-Type
  std::string body;
  std::vector<http_header> headers;  ///< in addition to the standard ones; control characters in values are dropped
  /// More of them as they go out, each with its CRLF. Only the node's own words, never what somebody has sent.
  std::string header_lines;
  bool no_store = false;             ///< add `Cache-Control: no-store` (authenticated answers)
};

/// The node behind the server: routing, pipeline, everything from the path on. Called on the connection's thread, one
/// request per connection at a time. An exception becomes 500 INTERNAL_ERROR.
class http_handler {
 public:
  virtual ~http_handler() = default;
  /// Called with the head: nobody's body is taken before the handler asks for it. One that it leaves unread is thrown
  /// away when it is small, and else ends the connection.
  virtual boost::asio::awaitable<http_response> handle(http_request& request) = 0;
  /// The server has answered by itself: why, or a CORS preflight (`ec::ok`). Of a malformed head the request holds what
  /// was understood; path and parameters may be missing.
  virtual void answered_by_server(const http_request&, int /*status*/, ec /*why*/) {}
  /// A body is no longer needed. Freeing a large one takes milliseconds, which the handler may spend on another thread.
  virtual void discard(std::string /*body*/) {}
  /// Fails if the credential that this request was served with has been revoked since. It counts as no request.
  virtual boost::asio::awaitable<result<void>> recheck_credential(http_request&) { co_return result<void>(); }
};

/// Header names and Host values compare without regard to ASCII case.
bool equals_ignoring_case(std::string_view a, std::string_view b);

}  // namespace waggle
