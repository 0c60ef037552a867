#pragma once
// Checksummed copies of the small files that say who a node is, since no peer can send them again
// (docs/internals/formats/README.md). Blocking; for the start of a node and for offline tools.
#include <filesystem>

#include "base/error.hpp"

namespace waggle {

/// Puts back each file that is damaged or missing. Call it before anything reads them.
result<void> restore_identity_files(const std::filesystem::path& node_directory);
/// Call it once the files have been read or written successfully. Failures are logged.
void copy_identity_files(const std::filesystem::path& node_directory);
/// Call it before `file` gets new contents.
void drop_identity_copy(const std::filesystem::path& file);

}  // namespace waggle
