#pragma once
// Recognizes and names damage to a database's files. Any thread.
#include <filesystem>
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "storage/kv/damage_registry.hpp"

namespace waggle {

/// RocksDB names files only in the text of a status. "" if it names none.
std::string file_named_in(std::string_view text);
/// A file is corrupt, missing or unreadable. A disk that takes no writes is something else.
bool is_file_damage(const failure& why);
/// CORRUPT_DATA if RocksDB would take the remains of a database for a new or a complete one. Blocking.
result<void> check_essential_files(const std::filesystem::path& directory);
/// The directory itself if it has no WAL. Blocking.
std::filesystem::path active_wal(const std::filesystem::path& directory);
/// Why the shared database did not open, as CORRUPT_DATA that names the file and the runbook. Blocking.
failure explain_unopened_store(const std::filesystem::path& directory, const failure& why);
/// Reports damage to the shared database, and logs it once. Other failures are ignored.
void report_store_damage(damage_registry& registry, const std::filesystem::path& directory, const failure& why);
/// A message for the operator; "" unless the shared database is known to be damaged.
std::string known_store_damage(const damage_registry& registry);

}  // namespace waggle
