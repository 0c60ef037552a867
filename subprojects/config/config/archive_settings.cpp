#include "config/archive_settings.hpp"

#include "config/config.hpp"

namespace waggle {

archive_settings archive_settings_of(const config& loaded) {
  auto bucket = bucket_settings_of(loaded, "archive.s3");
  // Backups and offloaded tenants may have the same bucket and prefix.
  bucket.prefix += bucket.prefix.empty() ? "archive" : "/archive";
  return {loaded.text("archive.dir"), std::move(bucket), 1000 * loaded.number("archive.interval_seconds"),
          1000 * loaded.number("archive.retention_seconds")};
}

}  // namespace waggle
