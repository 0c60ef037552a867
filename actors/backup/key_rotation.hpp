#pragma once
// What a rotation of the master key does for backups. A coroutine on the caller's worker; any thread.
#include <filesystem>

#include "actors/protocol/object_store.hpp"
#include "actors/runtime/runtime.hpp"

namespace waggle {

/// The last step of a key rotation: stores the node's key links with the cluster backups and in the bucket, which may
/// be null, so that the new master key opens those without this node.
boost::asio::awaitable<result<void>> publish_key_links(runtime& rt, std::filesystem::path cluster_dir,
                                                       object_store* bucket);

}  // namespace waggle
