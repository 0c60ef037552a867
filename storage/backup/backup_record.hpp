#pragma once
// What is known of one backup (contract backup.md §1): in the log as a record of the node, beside the file as `{id}.meta.json`, and
// in answers. Pure; any thread.
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "base/ids.hpp"
#include "base/text_out.hpp"

namespace waggle {

enum class backup_status : std::uint8_t { active, creating, failed, corrupt };
std::string_view name_of(backup_status status);

/// The copy in a bucket (backup.s3). None: there was no bucket when it was made.
enum class backup_remote : std::uint8_t { none, pending, stored };

/// How a backup is to be made.
struct backup_kind {
  bool native = false;       ///< `.wgb` instead of JSON
  bool incremental = false;  ///< only what was written since an earlier one; native only
  std::string base_id;       ///< which; "": the newest that there is, or all when there is none
};

struct backup_record {
  static constexpr int format_version = 1, format_version_with_vectors = 2, format_version_with_documents = 3;
  int file_version = format_version;  ///< only while its file is written
  std::string id;  ///< UUIDv4; the only part that is in file names
  tenant_id user;
  std::string name;
  std::optional<std::string> description;
  std::int64_t created_ms = 0;
  std::vector<std::string> collections;  ///< bare names
  std::uint64_t vectors = 0;
  std::uint64_t bytes = 0;  ///< of the file
  std::string checksum;     ///< SHA-256 of the file, lower-case hex; "" inside of it
  bool compressed = true;
  bool native = false;         ///< `.wgb`, else JSON
  std::string base_id;         ///< what it adds to; "": it has everything
  std::uint64_t from_lsn = 0;  ///< of that
  backup_status status = backup_status::active;
  backup_remote remote = backup_remote::none;
  std::uint64_t lsn = 0;    ///< the position of the tenant's account: it grows with what it writes
  std::uint64_t version = 0;         ///< of its record in the log; not in it
  std::vector<std::uint64_t> nodes;  ///< members that keep the file; none where there is one node. Not shown
  std::map<std::string, std::uint64_t> lost_points;  ///< how many it leaves out, by collection
  std::vector<std::string> warnings;  ///< of an upload, for its response and its job; not in the record
};

/// B of the contract.
void write_backup(json_writer& w, const backup_record& backup);
void write_backup_members(json_writer& w, const backup_record& backup);
/// Pretty-printed, for people.
std::string meta_json_of(const backup_record& backup);

std::string encode_backup(const backup_record& backup);
/// ec::corrupt_data.
result<backup_record> decode_backup(std::string_view json);

/// What went wrong inside is told by what was asked for, and by the collection that can't be read.
failure told(failure why, ec as);

/// Spaces of node records: a tenant's backups by id, and whose backups are being changed, by tenant.
inline constexpr std::string_view backups_space_prefix = "backups/";
inline constexpr std::string_view backup_jobs_space = "backup_jobs";
/// Of a tenant's deleted backups what may still be in the bucket, by id.
inline constexpr std::string_view bucket_leftovers_prefix = "bucket_leftovers/";
std::string backups_space(const tenant_id& user);

}  // namespace waggle
