#include "tools/waggled/keeping.hpp"

namespace waggle {

keeping keeping_of(const config& loaded) {
  keeping k{bucket_settings_of(loaded), cluster_backups_of(loaded), {}, static_cast<std::uint64_t>(loaded.number("limits.shard_split_points"))};
  k.split_bytes = static_cast<std::uint64_t>(loaded.number("limits.shard_split_mb")) << 20;
  k.offload_bucket = bucket_settings_of(loaded, "offload.s3");
  k.offload_idle_ms = 1000 * loaded.number("offload.idle_seconds");
  k.offload_retention_ms = 1000 * loaded.number("offload.retention_seconds");
  k.archive = archive_settings_of(loaded);
  // A restore to any time in the archive needs the objects of that time.
  if (!k.archive.directory.empty() || !k.archive.bucket.endpoint.empty()) k.offload_retention_ms = std::max(k.offload_retention_ms, k.archive.retention_ms);
  constexpr std::uint64_t hour_ms = 3'600'000;
  if (loaded.flag("backup.enabled") && loaded.flag("backup.pitr.enabled"))
    k.past = {hour_ms * static_cast<std::uint64_t>(loaded.number("backup.pitr.window_hours")),
              static_cast<std::uint64_t>(loaded.number("backup.pitr.max_mb_per_user")) << 20};
  const auto is_stated = [&loaded](std::string_view key) { return loaded.origin(key).layer != config_layer::standard; };
  k.states_auth = is_stated("auth.enabled");
  k.states_tenancy = is_stated("hub.enabled") || is_stated("cluster.enabled");
  return k;
}

}  // namespace waggle
