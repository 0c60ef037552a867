#pragma once
// How a node becomes one of a cluster: it asks any of its nodes with a token, and gets a number, a certificate, and
// what all nodes share. The token itself does not travel: it is the key of the proofs on the question and on the
// answer. The question also says whose certificate the other side has shown, so nobody in between can pass it on and
// read the answer. Pure.
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "cluster/control/peer_card.hpp"

namespace waggle {

/// Of a token: what the cluster keeps, and proofs are made with.
std::string join_key(std::string_view token);

/// A body, and the proof that its sender knows the token.
struct proven_text {
  std::string text;
  std::string proof;
};
proven_text prove_request(std::string text, std::string_view key);
/// The proof of an answer holds for that question only.
proven_text prove_answer(std::string text, std::string_view key, std::string_view proof_of_request);

struct join_request {
  std::string token_digest;  ///< sha256_hex of the token
  std::string name;          ///< cluster.node_id
  std::string address;       ///< where the others reach its inter-node listener
  std::string version;
  std::string public_key;    ///< PEM
  std::string shown;         ///< digest of the certificate that the node which is asked has shown
  std::uint32_t speaks = 2;  ///< as in cluster_member; an early version does not say
};
std::string write_join_request(const join_request& request);
result<join_request> read_join_request(std::string_view body);

struct join_answer {
  peer_card card;          ///< without the key, which never leaves its node
  std::string cluster_id;  ///< names the data in usage reports; "" while it has no name
  std::string jwt_secret;  ///< "" without local users
  bool finalized = false;  ///< the cluster has finalized release 0.3.0 or a later one
};
std::string write_join_answer(const join_answer& answer);
result<join_answer> read_join_answer(std::string_view body);

/// What an answer other than 200 says: FORBIDDEN, or NOT_READY when it may be asked again.
failure refusal_of(int status, std::string_view body);

}  // namespace waggle
