#pragma once
// Tells the two kinds of NO_QUORUM apart. Nodes send this text to each other, so it must not change.
namespace waggle {

/// The write is in no log. After any other NO_QUORUM, it may have happened.
inline constexpr const char* no_leader_message = "The replication group has no leader; retry";

}  // namespace waggle
