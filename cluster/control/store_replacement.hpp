#pragma once
// The files by which a member replaces its damaged store, in `{data_dir}/_node` (ADR 0090). Blocking.
#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "base/ids.hpp"
#include "cluster/control/peer_card.hpp"

namespace waggle {

/// The other members, kept outside of the store. Empty if the file is missing or damaged.
std::vector<peer_address> load_known_peers(const std::filesystem::path& node_directory);
result<void> save_known_peers(const std::filesystem::path& node_directory, std::vector<peer_address> peers);

/// The next start tries to rebuild the store.
result<void> request_store_rebuild(const std::filesystem::path& node_directory, const std::string& why);
/// Whether there was such a request.
bool take_store_rebuild_request(const std::filesystem::path& node_directory);
/// The store is gone or half replaced. The node has forgotten its votes, and must not start without a rebuild.
bool is_store_lost(const std::filesystem::path& node_directory);
/// Deletes the snapshots beside the store. If one was half installed, the store counts as lost.
result<void> discard_fetched_snapshots(const std::filesystem::path& node_directory);

/// A group as it was after a barrier that it committed without this node.
struct fetched_group {
  group_id id;
  std::uint64_t term = 0;
  bool is_member = false;  ///< then its snapshot lies beside the store
};
/// From that record of a snapshot. The term is 0 if it is malformed, or from before the barrier.
fetched_group read_log_position(group_id group, std::string_view key, std::string_view value, std::uint64_t self,
                                std::uint64_t barrier);
/// Deletes the store, and installs the snapshots in a new one. `groups` are all of the cluster's.
result<void> replace_store(const std::filesystem::path& data_dir, const peer_card& self,
                           const std::vector<fetched_group>& groups);

}  // namespace waggle
