#pragma once
// Forming a cluster from a shared secret (ADR 0077). The secret stands for a join token that is never used up. A node
// that is still waiting to join answers a join request with a `waiting_node`, so that the first of `cluster.peers` can
// tell "no cluster exists" from "no member is reachable". Pure.
#include <optional>
#include <string>
#include <string_view>

#include "cluster/control/join_protocol.hpp"

namespace waggle {

/// The join token that `cluster.join_secret` stands for.
std::string token_of_secret(std::string_view secret);

struct waiting_node {
  std::string address;  ///< that it advertises
  std::string founder;  ///< the first of its `cluster.peers`, the only node that it lets create the cluster
};

/// The answer of a node without data. None if the request does not prove the token.
std::optional<proven_text> answer_while_waiting(const waiting_node& self, const proven_text& request,
                                                std::string_view token);

/// None unless a waiting node that knows the token made this answer to this request.
std::optional<waiting_node> read_waiting_answer(const proven_text& answer, const proven_text& request,
                                                std::string_view token);

}  // namespace waggle
