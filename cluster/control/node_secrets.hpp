#pragma once
#include <filesystem>

#include "base/error.hpp"

namespace waggle {

/// Encrypts the secrets in `_node` that are still plaintext, if the node is encrypted and its upgrade is finalized.
/// Any thread; blocks.
result<void> encrypt_node_secrets(const std::filesystem::path& data_dir);

}  // namespace waggle
