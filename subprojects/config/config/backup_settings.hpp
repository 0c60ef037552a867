#pragma once
// The keys of tenants' backups. A value; copy freely.
#include <cstdint>
#include <string>

namespace waggle {

/// Users' backups (contract backup.md).
struct backup_settings {
  bool enabled = true;
  std::string directory;
  std::size_t per_user_max = 0;    ///< 0: unlimited
  std::int64_t age_hours_max = 0;  ///< likewise
  int compression_level = 0;       ///< 0: plain JSON
  std::uint64_t upload_bytes_max = 0, unpacked_bytes_max = 0;
  std::int64_t scrub_interval_hours = 0;        ///< 0: never
  std::uint64_t read_bytes_per_second_max = 0;  ///< logical ones, of all backups that are being made; 0: unlimited
  bool shared = false, counts = true;           ///< all nodes have the same directory; counted as the user's storage
};

}  // namespace waggle
