#pragma once
// The stored form of a node's small secrets: one line, `sealed ` and AES-256-GCM under the node's data key, bound to
// the file's name. Any thread; blocks to read the key.
#include <filesystem>
#include <string>
#include <string_view>

#include "base/error.hpp"

namespace waggle::secret_file {

bool is_encrypted(std::string_view stored);
/// What to write to `file`. Outside an encrypted directory, that is `text` itself.
result<std::string> encrypt(const std::filesystem::path& file, std::string_view text);
/// Plaintext is returned unchanged.
result<std::string> decrypt(const std::filesystem::path& file, std::string_view stored);
/// The file as it is stored, without its last line break. Empty if it does not exist.
result<std::string> read_stored(const std::filesystem::path& file);
/// The same, decrypted.
result<std::string> read(const std::filesystem::path& file);

}  // namespace waggle::secret_file
