#pragma once
// The request that a connection is busy with and the answers it has not written yet: everything of a session that needs
// no socket. Base of `session`, used on its shard's thread.
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "net/http/request_reader.hpp"
#include "net/http/shard.hpp"
#include "net/http/transfer_pace.hpp"

namespace waggle {

class exchange {
 protected:
  enum class outcome : std::uint8_t {
    ready,    ///< the request can be served
    refused,  ///< `refusal_` says why; answer it, then close
    gone,     ///< the connection is over
  };

  exchange(std::shared_ptr<shard> home, bool tls);
  ~exchange() = default;

  void know_peer(const boost::asio::ip::address& peer);
  void begin_request();
  outcome check_head();
  outcome refuse(failure why);
  void begin_body();
  outcome refuse_late();
  bool delays_others(std::int64_t now_us) const { return pace_.is_behind(now_us) && request_.memory && request_.memory->blocks_others(); }
  bool count_body(sender from);
  /// Raises `body_reserved_` to what has been decoded and a step more. The wait does not count against the sender.
  boost::asio::awaitable<result<void>> reserve_body();
  void release_memory();
  void body_ended();
  void forget_body();
  /// False: the server has as many answers in pieces as it may have.
  bool join_streams();
  void leave_streams();
  bool may_go_on() const;
  /// 500, and a line in the log.
  http_response fault(std::string_view what);
  /// Appends head and body to what is to be written; a large body is moved to `large_body_`, after which the caller
  /// must write.
  void append_answer(http_response& response, bool keep_alive);
  /// Of an answer whose body comes in pieces; with it the connection ends.
  void append_head_of_stream(http_response& head, std::optional<std::uint64_t> bytes);
  void answer_refusal();
  /// Whether what is to be written may wait for the answer to a request that is here already.
  bool may_hold_back() const;
  std::int64_t transfer_ms(std::size_t bytes) const { return static_cast<std::int64_t>(bytes * 1000 / options_.bytes_per_second_min); }
  std::int64_t write_ms(std::size_t bytes) const { return options_.write_stall_timeout_ms + transfer_ms(bytes); }
  /// A very large response holds memory that others need, so its reader may not pause for as long as `write_ms`.
  std::int64_t stalled_write_deadline_us() const {
    constexpr std::size_t large_bytes = 16u << 20;
    return large_body_.size() > large_bytes ? steady_now_us() + write_ms(0) * 1000 : no_deadline;
  }

  const std::shared_ptr<shard> home_;
  const http_options& options_;
  const bool tls_;
  http_request request_;
  request_reader reader_;
  std::string out_;           ///< answers not yet written
  std::string large_body_;    ///< of the last answer in `out_`
  std::size_t gathered_ = 0;  ///< answers in `out_`
  struct answered {
    bool goes_on;     ///< the connection
    bool must_flush;  ///< before anything else is done
  };
  std::optional<answered> answered_;  ///< from when the answer is in `out_` until the handler has ended
  transfer_pace pace_;
  std::int64_t body_began_us_ = 0;
  std::size_t body_received_ = 0, body_reserved_ = 0;
  failure refusal_;
  std::string_view cors_origin_;  ///< the request's Origin when it is an allowed foreign one

 private:
  void forget_forwarding();
  outcome check_address();
  response_facts facts_for(http_response& response, bool keep_alive) const;

  std::string packed_;
  bool is_stream_ = false;
  std::size_t body_counted_ = 0;      ///< bytes of this body in the server's account
  std::size_t unproven_counted_ = 0;  ///< and in that of unproven senders
};

}  // namespace waggle
