#pragma once
// The server's side of one HTTP/2 connection, without its socket: bytes in, events out, and back. Its source is the
// only file that includes nghttp2. Owned by the connection; that thread only.
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "net/http/types.hpp"

struct nghttp2_session;

namespace waggle::grpc {

using stream_id = std::int32_t;

/// Called from inside `receive` and `send`, and so must call neither.
class http2_events {
 public:
  virtual void stream_opened(stream_id id) = 0;
  virtual void header_received(stream_id id, std::string_view name, std::string_view value) = 0;
  virtual void headers_ended(stream_id id) = 0;
  /// The stream's window stays that much smaller until `consume`.
  virtual void data_received(stream_id id, std::string_view bytes) = 0;
  virtual void request_ended(stream_id id) = 0;
  /// Copies the next part of the response's body. `last` is set with its end.
  virtual std::size_t fill(stream_id id, std::span<char> buffer, bool& last) = 0;
  virtual void stream_closed(stream_id id) = 0;

 protected:
  ~http2_events() = default;
};

class http2_session {
 public:
  static constexpr std::uint32_t streams_max = 100;

  http2_session(http2_events& events, std::size_t header_bytes_max);

  /// False: the peer has broken the protocol, or floods the connection.
  bool receive(std::string_view bytes);
  /// Appends what is ready to be sent, until `out` has about `bytes_max`. False: the connection is broken.
  bool send(std::string& out, std::size_t bytes_max);
  /// After a GOAWAY, once its last stream has closed.
  bool is_over() const;

  /// The body comes from `fill`, and the trailer says that the call succeeded.
  void respond(stream_id id, std::span<const http_header_view> headers);
  void respond_without_body(stream_id id, std::span<const http_header_view> headers);
  /// Tells the client that the stream was not processed, so that it may retry.
  void refuse(stream_id id);
  void cancel(stream_id id);
  void consume(stream_id id, std::size_t bytes);
  void widen_window(stream_id id, std::size_t bytes);
  /// No further stream is accepted.
  void go_away();

 private:
  struct deleter {
    void operator()(nghttp2_session* session) const;
  };
  std::unique_ptr<nghttp2_session, deleter> session_;
};

}  // namespace waggle::grpc
