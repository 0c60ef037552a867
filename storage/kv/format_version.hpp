#pragma once
// The file `_node/format_version`: the upgrade gate's version for code that runs before the store is open
// (docs/internals/formats/upgrade.md). Any thread; blocks.
#include <cstdint>
#include <filesystem>

#include "base/error.hpp"

namespace waggle {

struct format_version {
  std::uint32_t active = 0;      ///< the gate's version; 0: unknown
  std::uint32_t program = 0;     ///< the protocol version of the program that last ran here; 0: none, or unknown
  std::int64_t upgraded_ms = 0;  ///< when that program took over from another one
  bool operator==(const format_version&) const = default;
};

/// Reads the directory's version and sets the gate to it: the newest for a new directory, and never less than the
/// oldest. Returns what it found, and writes nothing.
format_version load_format_version(const std::filesystem::path& data_dir);
result<void> save_format_version(const std::filesystem::path& data_dir, const format_version& version);

}  // namespace waggle
