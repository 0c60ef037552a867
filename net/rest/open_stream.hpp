#pragma once
// An answer that is sent while it is made, as a handler has it: one of so many that its tenant may have at a time, with the headers
// that all answers to tenants have, and its bytes metered. What the handler returns in the end is the last piece
// (http_answer_stream). Lives in the handler; the connection's thread.
//
//   auto stream = open_stream::begin(c, std::move(head), size, {});
//   if (!stream) co_return stream.error();
//   while (…) { (*stream)->send(piece); if (!co_await (*stream)->taken()) break; }
//   co_return http_response{};
#include <memory>

#include "actors/metering/in_flight_permit.hpp"
#include "net/rest/handler.hpp"

namespace waggle::rest {

class open_stream {
 public:
  using news = http_answer_stream::news;
  /// Ends the news; what the handler returns is still sent.
  ~open_stream();
  open_stream(const open_stream&) = delete;
  open_stream& operator=(const open_stream&) = delete;
  /// CONCURRENCY_LIMIT or NOT_READY when there are as many as there may be: then nothing was sent. `bytes`: of the whole body, if known.
  static result<std::unique_ptr<open_stream>> begin(handler_context& c, http_response head, std::optional<std::uint64_t> bytes,
                                                    std::function<void(news)> told);
  /// One without an end, for a client that waits for news.
  static result<std::unique_ptr<open_stream>> listen(handler_context& c, http_response head, std::function<void(news)> told);
  void send(std::string_view piece);
  /// Waits until the client has taken all but the last piece; false when it is gone.
  boost::asio::awaitable<bool> taken() { return c_.http().stream->taken(); }

 private:
  explicit open_stream(handler_context& c);
  void meter(std::size_t bytes);

  handler_context& c_;
  const in_flight_permit among_own_;
  in_flight_permit among_listeners_;
};

}  // namespace waggle::rest
