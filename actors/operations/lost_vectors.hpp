#pragma once
// What a call may read of a collection that has lost some vectors. Its views hold those points without them.
#include "actors/protocol/call_context.hpp"
#include "storage/shard/shard_view.hpp"

namespace waggle::ops {

/// Call it before using the views. If the answer depends on vectors, because `needs_vectors` or `accept` says so, it
/// fails unless the client has allowed a partial answer. Shards in other groups decide likewise when they are asked.
result<void> check_lost_vectors(call_context& scope, shard_view::views views, bool needs_vectors = true,
                                const filter* accept = nullptr);

}  // namespace waggle::ops
