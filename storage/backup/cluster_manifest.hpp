#pragma once
// What a backup of the whole cluster consists of (docs/internals/formats/cluster-backup.md): its manifest, and the records of the control plane.
// Pure; any thread. What can't be read: BACKUP_CORRUPT.
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/json.hpp"
#include "base/text_out.hpp"
#include "storage/backup/backup_file.hpp"
#include "storage/model_usage.hpp"

namespace waggle {

/// What a tenant has used that its collections don't tell.
struct saved_account {
  std::uint32_t month = 0;  ///< of `month_requests`: 202611
  std::uint64_t month_requests = 0;
  std::uint64_t requests = 0, searches = 0, cpu_us = 0, bytes_in = 0, bytes_out = 0;  ///< in all
  model_usage models = {};
  std::uint64_t total_cpu_us = 0;
};
struct saved_collection {
  std::string name;
  std::array<std::uint8_t, 16> uuid{};  ///< by which HiveHub knows it
  std::uint64_t points = 0;
};
/// One tenant as it was at one position of its log.
struct saved_tenant {
  tenant_id tenant;
  file_facts file;  ///< of its native backup; without a checksum: it has no collections, and no file
  std::uint64_t lsn = 0;
  std::vector<saved_collection> collections;
  saved_account account;
  std::string problem;  ///< why it is not in the backup; "": it is
  bool has_file() const { return !file.sha256.empty(); }
  std::uint64_t points() const;
};
void write_saved_tenant(json_writer& w, const saved_tenant& tenant);
result<saved_tenant> read_saved_tenant(json_value from);

struct cluster_manifest {
  static constexpr int format_version = 1;
  std::string id;
  std::int64_t created_ms = 0;
  std::string cluster;  ///< a UUID: other clusters' backups may lie beside this one
  std::string made_by;  ///< cluster.node_id
  file_facts control;
  std::uint64_t records = 0;  ///< in it
  std::vector<saved_tenant> tenants;
  std::uint64_t points() const;
  std::uint64_t bytes() const;  ///< of all files but the manifest
  std::uint64_t missing() const;  ///< tenants that could not be read
};
/// With a checksum of itself at its end.
std::string encode_manifest(const cluster_manifest& manifest);
result<cluster_manifest> decode_manifest(std::string_view text);

struct control_record {
  std::string space, key, value;
};
/// Spaces of node records that an empty cluster needs. Who its nodes are, what they keep where and what they are at work on is its own.
inline constexpr std::array<std::string_view, 8> control_spaces = {"tenants", "keys", "users", "revoked_tokens", "addresses", "hub_events", "backup_schedules", "hub_accounts"};
std::string encode_control(const std::vector<control_record>& records);
result<std::vector<control_record>> decode_control(std::string_view text);

/// BACKUP_CORRUPT that names the file.
failure damaged_file(std::string_view name);

}  // namespace waggle
