#pragma once
// What a call uses of its connection, which outlives it. That connection's thread only.
#include <cstddef>

#include "net/grpc/http2_session.hpp"

namespace waggle::grpc {

class call_channel {
 public:
  virtual http2_session& http2() = 0;
  /// Writes what the session has to send. Not from one of its events.
  virtual void flush() = 0;
  /// A call now holds `after` bytes that no tenant's reservation covers, instead of `before`.
  virtual void count_unreserved(std::size_t before, std::size_t after) = 0;
  /// The listener holds too many such bytes, and this connection has more than its share.
  virtual bool holds_too_much() const = 0;

 protected:
  ~call_channel() = default;
};

}  // namespace waggle::grpc
