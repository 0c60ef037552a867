#pragma once
// Encryption of the secrets that a node generates or receives. Any thread; blocks.
#include <filesystem>
#include <string>

#include "base/error.hpp"

namespace waggle {

/// Encrypts the secrets in `_node` that are still plaintext, if the node is encrypted.
result<void> encrypt_node_secrets(const std::filesystem::path& data_dir);
/// Writes one of them, encrypted if the node is.
result<void> save_node_secret(const std::filesystem::path& file, const std::string& secret);

}  // namespace waggle
