#pragma once
// The memory that one request has reserved (ADR 0067). The handler attaches it to the request, and the connection
// destroys it once the response is written. One thread at a time: the connection's, the handler's or a job's.
#include <boost/asio/awaitable.hpp>
#include <cstddef>

#include "base/error.hpp"
#include "base/ids.hpp"

namespace waggle {

class request_memory {
 public:
  /// A body or a response up to this size needs no reservation: the limit on connections bounds those.
  static constexpr std::size_t free_bytes = 64 * 1024;

  virtual ~request_memory() = default;
  /// Until this is called, the request draws on the share of unauthenticated callers.
  virtual void set_owner(const tenant_id& tenant) = 0;

  // Each sets a total, not an increment. These three wait for room, and then fail with 429.
  /// `expected` is the body's final size, if known, and else a guess of at least `bytes`.
  virtual boost::asio::awaitable<result<void>> reserve_body(std::size_t bytes, std::size_t expected) = 0;
  virtual boost::asio::awaitable<result<void>> reserve_decoding(std::size_t bytes) = 0;
  virtual boost::asio::awaitable<result<void>> reserve_forwarding(std::size_t bytes) = 0;
  /// Twice `bytes`, for building a response. It never shrinks and never waits. 429, or 413 if it can never fit.
  virtual result<void> reserve_answer(std::size_t bytes) = 0;

  /// The handler is done: only the body and a response of this size stay reserved.
  virtual void handled(std::size_t response_bytes) = 0;
  /// Whether its body or response is a pool's one oversized claim, and another request has asked for that place.
  virtual bool blocks_others() const = 0;
};

}  // namespace waggle
