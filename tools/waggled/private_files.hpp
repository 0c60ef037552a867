#pragma once
// The files with secrets that a node makes for itself.
#include <filesystem>

namespace waggle {

/// Takes the permissions of group and others from those that this user owns. Kubernetes' `fsGroup` adds them at each
/// mount. An operator's own files are left as they are.
void restore_private_modes(const std::filesystem::path& node_directory);

}  // namespace waggle
