#pragma once
// One unary call: its metadata become the head of its route's request, and the response becomes its message and status.
// Shared by its connection and its coroutine; that connection's thread.
#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "net/grpc/call_channel.hpp"
#include "net/grpc/message_reader.hpp"
#include "net/grpc/methods.hpp"
#include "net/http/exchange.hpp"
#include "net/qdrant/handlers.hpp"
#include "net/rest/request_codec.hpp"

namespace waggle::grpc {

/// Who is at the other end of a connection.
struct client_facts {
  ip_address address;
  std::string address_text;
  bool tls = false;
  std::shared_ptr<const shown_certificate> certificate;
};

class call final : private exchange {
 public:
  call(std::shared_ptr<shard> home, call_channel& channel, stream_id id, const client_facts& client);
  ~call() { channel_.count_unreserved(unreserved_, 0); }
  call(const call&) = delete;
  call& operator=(const call&) = delete;

  // The events of its stream.
  void add_header(std::string_view name, std::string_view value);
  void add_data(std::string_view bytes);
  void end_request() { message_.end(); }
  std::size_t fill(std::span<char> buffer, bool& last);
  /// Nothing is sent from now on. A handler that has begun runs to its end.
  void close();

  /// Once its headers are complete.
  boost::asio::awaitable<void> run(rest::codec_handler& routes, const qdrant::collection_services& services);
  /// Gives up on a client that sends its message, or reads the response, too slowly.
  void check_pace(std::int64_t now_us);

 private:
  result<const method*> check_headers();
  result<void> read_call_options();
  void respond(http_response response);
  void count_unreserved();

  call_channel& channel_;
  const stream_id id_;
  message_reader message_;
  std::vector<std::pair<std::size_t, std::size_t>> header_sizes_;  ///< of each name and value in `head_bytes`
  bool headers_too_large_ = false, closed_ = false;
  int http_status_ = 200;  ///< another only for a request that is not gRPC
  std::string prefix_, response_;
  std::size_t sent_ = 0;                                  ///< of both together
  std::int64_t responded_us_ = 0, last_progress_us_ = 0;  ///< 0 before the response
  std::size_t unreserved_ = 0;
};

}  // namespace waggle::grpc
