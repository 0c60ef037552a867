#pragma once
// `archive.*`: where the continuous archive is, and how much it keeps. Pure.
#include <cstdint>
#include <string>

#include "config/bucket_settings.hpp"

namespace waggle {

struct archive_settings {
  std::string directory;
  bucket_settings bucket;
  std::int64_t interval_ms = 0, retention_ms = 0;
};
archive_settings archive_settings_of(const config& loaded);

}  // namespace waggle
