#pragma once
// Which files of this process are ciphertext. That is a fact of a directory, not of a call: whoever opens a database or writes a file asks
// here, so nobody can forget to pass a key and mix clear files with encrypted ones. Any thread.
#include <filesystem>
#include <memory>
#include <optional>

#include "storage/seal/key_ring.hpp"

namespace waggle {

/// What lies below `{uuid}/` is that tenant's and under its key, the rest is the node's.
void guard_data(const std::filesystem::path& data_dir, std::shared_ptr<key_ring> keys);
/// All below it is under the node's key.
void guard_files(const std::filesystem::path& directory, std::shared_ptr<key_ring> keys);
/// All below it is under the backup key, and opens without this node.
void guard_portable(const std::filesystem::path& directory, std::shared_ptr<key_ring> keys);
/// Stays in clear, though it lies below one of those.
void leave_open(const std::filesystem::path& directory);

struct file_guard {
  std::shared_ptr<key_ring> keys;
  tenant_id owner;  ///< nil: the node's
  bool portable = false;
};
/// By the nearest directory of which something was said. Nothing: in clear.
std::optional<file_guard> guard_of(const std::filesystem::path& file);

}  // namespace waggle
