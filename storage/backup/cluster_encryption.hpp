#pragma once
// What encryption adds to the directory of cluster backups. Any thread; blocks.
#include <cstdint>
#include <filesystem>

#include "storage/backup/cluster_folder.hpp"

namespace waggle {

/// Whether this node can open the file, and its content has this size. A node with another key may have written it.
bool is_readable_here(const std::filesystem::path& file, std::uint64_t bytes);
/// The same, and it is not plaintext if this node would have encrypted it.
bool is_as_written_here(const std::filesystem::path& file, std::uint64_t bytes);

/// Copies this node's key links into the backup that has this manifest, if it is encrypted and this node can open it.
result<void> add_key_links(const std::filesystem::path& manifest);
/// The same for all finished backups.
result<void> add_key_links_to_all(const cluster_folder& folder);

}  // namespace waggle
