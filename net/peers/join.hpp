#pragma once
// The joining node's side of join_protocol.hpp. Blocking; for the start of a node with an empty data directory.
#include "cluster/control/join_protocol.hpp"

namespace waggle {

struct newcomer {
  std::string token;
  std::string name, address, version;  ///< as in the request
  std::string mode;                    ///< peer_wire::mode_header
};
/// Asks each of `peers` (host:port) in turn, for `patience_ms` at most and until `give_up` says so, and writes what it got to `node_directory`.
result<peer_card> join_cluster(const std::vector<std::string>& peers, const newcomer& who, const std::filesystem::path& node_directory,
                               int patience_ms, bool (*give_up)());

/// The same with the token of a shared secret, and `peers` may include the node itself. None: it is the first of them, and all the others
/// wait for it, so it must create the cluster.
result<std::optional<peer_card>> join_or_bootstrap(const std::vector<std::string>& peers, const newcomer& who,
                                                   const std::filesystem::path& node_directory, int patience_ms, bool (*give_up)());

}  // namespace waggle
