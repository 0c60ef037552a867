#pragma once
// Keeps a node's files from other users of the machine.
#include <filesystem>

namespace waggle {

/// Takes the permissions of group and others from the node's files, as far as this user owns them. Earlier releases
/// left them open, and Kubernetes' `fsGroup` opens them at each mount. Other files in the directory stay as they are,
/// and then so does the directory itself.
void restrict_to_owner(const std::filesystem::path& data_dir);

}  // namespace waggle
