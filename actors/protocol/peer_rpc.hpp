#pragma once
// Calls to the other members of the cluster, and what is known of their health. net/peers implements it. Any thread.
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/error.hpp"

namespace waggle {

struct peer_reply {
  static constexpr int ok = 200, unknown_method = 404;
  int status = 0;
  std::string body;
  std::string proof;  ///< only for "join"
};

class peer_rpc {
 public:
  static constexpr int default_timeout_ms = 10'000;
  virtual ~peer_rpc() = default;

  /// The body of a successful reply. NOT_READY if the peer replied with an error; otherwise it fails like `exchange`.
  /// `method` is a literal, one of those listed at `peer_wire::call_header`.
  boost::asio::awaitable<result<std::string>> call(std::uint64_t peer, std::string_view method, std::string body,
                                                   int timeout_ms = default_timeout_ms);
  /// The reply, whatever its status. IO_ERROR or DEADLINE_EXCEEDED if there is none; the call may have taken effect.
  virtual boost::asio::awaitable<result<peer_reply>> exchange(std::uint64_t peer, std::string_view method,
                                                              std::string body, int timeout_ms,
                                                              std::string_view proof = {}) = 0;
  /// The protocol version of the program that the peer runs now; 0 for a release that cannot say. It fails like `call`.
  boost::asio::awaitable<result<std::uint32_t>> ask_version(std::uint64_t peer);

  virtual std::uint64_t self() const = 0;
  /// The node's authentication mode (`peer_wire::mode_header`).
  virtual const std::string& mode() const = 0;
  /// Steady microseconds of a peer's last answer; 0: none since the start.
  virtual std::int64_t heard_us(std::uint64_t peer) const = 0;
  /// It has answered in the last three seconds, or is this node.
  virtual bool reaches(std::uint64_t peer) const = 0;
};

/// The timeout for a call that must end by a time of the steady clock; at least 1.
int timeout_ms_until(std::int64_t steady_us);
/// The pause before a leader that has refused or failed is tried again, for a call that began at that time.
std::chrono::microseconds peer_retry_delay(std::int64_t began_steady_us);

}  // namespace waggle
