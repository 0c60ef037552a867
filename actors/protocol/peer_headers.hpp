#pragma once
// Headers of HTTP requests between nodes, and of their answers.
#include <cstdint>
#include <string_view>

namespace waggle::peer_wire {

/// What a node understands; its record says it. 2: each node has every shard. 3: shards are on some nodes, copies of a state may be packed.
/// 4: aliases and notes of collections, points that end, graphs that are built again,
/// backups, and collections that are built aside. 5: tenants' history. 6: collections that
/// are encoded otherwise. 7: graphs in backups; erasures that spare later collections. 8: tenants that move by themselves.
/// 9: collections that are spread over groups. 10: their shards get their notes.
/// 11: payload indexes in snapshots; filters in the Qdrant dialect.
/// 12: snapshots in steps and their deletion, and the rest that docs/internals/formats/log-entry.md lists.
/// 13: named vectors, and conditional upserts.
/// 14: text analysis and the embedding model in notes; metering of models.
inline constexpr std::uint32_t named_vectors_since = 13;
inline constexpr std::uint32_t text_analysis_since = 14, models_since = 14;
inline constexpr std::uint32_t graph_since = 15;
inline constexpr std::uint32_t quota_refusals_since = 16;
inline constexpr std::uint32_t whole_outcomes_since = 17;
inline constexpr std::uint32_t graph_overrides_since = 18, erased_backups_since = 18;
inline constexpr std::uint32_t speaks = 20;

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
