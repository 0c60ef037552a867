#pragma once
// Raft messages as release 0.1.0 writes them, for tests of clusters with mixed versions.
#include <string>

#include "cluster/raft/message_codec.hpp"

namespace waggle::test {

/// The same message without the follower's promise.
inline std::string without_promise(const std::string& message) {
  decoded_raft_message decoded;
  if (!decoded.decode(1, message) || !decoded.promise_ms()) return message;
  std::string older;
  encode_raft_message(decoded.message(), decoded.message().server_address, decoded.stamp_us(), older,
                      decoded.follower_us());
  return older;
}

}  // namespace waggle::test
