#pragma once
// The one message of a unary call, from its DATA frames to the request's body. Until the pipeline asks for it, no more
// than the stream's first window is held. Owned by the call; its connection's thread.
#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "net/grpc/call_channel.hpp"
#include "net/http/body_coding.hpp"
#include "net/http/server.hpp"
#include "net/http/transfer_pace.hpp"

namespace waggle::grpc {

/// Before each message: whether it is compressed, and its length.
inline constexpr std::size_t message_prefix_bytes = 5;

class message_reader final : public http_body_source {
 public:
  message_reader(call_channel& channel, stream_id id, http_request& request, const http_options& options)
      : channel_(channel), id_(id), request_(request), options_(options) {}

  void set_coding(body_coding coding) { coding_ = coding; }
  void add(std::string_view bytes);
  void end();
  /// Drops what has come and what will come. The first reason is kept.
  void fail(failure why);
  /// Fails a read whose client is too slow.
  void check_pace(std::int64_t now_us);
  std::size_t received_bytes() const { return received_; }

  boost::asio::awaitable<result<void>> read(sender from) override;

 private:
  bool has_prefix() const { return prefix_.size() == message_prefix_bytes; }
  bool is_compressed() const { return prefix_.front() != 0; }
  std::size_t announced_bytes() const;
  result<void> check_prefix() const;
  result<void> finish();
  boost::asio::awaitable<result<void>> reserve(std::size_t bytes, std::size_t message_bytes);
  boost::asio::awaitable<result<void>> take_plain();
  boost::asio::awaitable<result<void>> take_compressed();
  boost::asio::awaitable<void> wait_for_client();
  void wake();

  call_channel& channel_;
  const stream_id id_;
  http_request& request_;
  const http_options& options_;
  body_coding coding_ = body_coding::identity;
  std::string prefix_, buffered_;
  std::size_t received_ = 0;  ///< of the message, as it is sent
  std::size_t reserved_ = 0, bytes_max_ = 0;
  bool ended_ = false, widened_ = false;
  std::optional<failure> failed_;
  std::optional<body_inflater> inflater_;
  std::optional<boost::asio::steady_timer> waiting_;  ///< never expires: it is cancelled when something happens
  std::int64_t began_us_ = 0, waiting_since_us_ = 0;
  transfer_pace pace_;
};

}  // namespace waggle::grpc
