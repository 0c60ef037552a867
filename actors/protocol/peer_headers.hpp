#pragma once
// Headers of HTTP requests between nodes, and of their answers.
#include <string_view>

namespace waggle::peer_wire {

// From a client they are nothing, and are not passed on.
/// raft | raft-chunk | propose | join | fetch | state | shown | ready | awake | news | roll | audit | digest | copy | backup | move | shard | segments | damage | yield | moved | removed | version; none: a client's request
inline constexpr std::string_view call_header = "X-Waggle-Peer-Call";
inline constexpr std::string_view client_header = "X-Waggle-Client";   ///< that client's address
inline constexpr std::string_view group_header = "X-Waggle-Group";     ///< whose leader the client's request is for
/// The client is content with what any replica of that group has.
inline constexpr std::string_view replica_header = "X-Waggle-Any-Replica";
/// The node that passes the client's request on can pass an answer on while it comes.
inline constexpr std::string_view streams_header = "X-Waggle-Streams";
inline constexpr std::string_view proof_header = "X-Waggle-Join-Proof";  ///< of a node that joins, and of the answer

/// Who lets whom in: all nodes of a cluster must decide it alike, because each decides for all. A text, compared as it is.
inline constexpr std::string_view mode_header = "X-Waggle-Mode";

/// In an answer: the node itself was refused, not the client.
inline constexpr std::string_view refused_header = "X-Waggle-Peer-Refused";

}  // namespace waggle::peer_wire
