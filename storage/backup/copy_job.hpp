#pragma once
// What an operator wants done with all that a tenant has, and how far it got, as node records (docs/internals/formats/tenant-copies.md). Pure; any thread.
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/backup/migration_plan.hpp"

namespace waggle {

inline constexpr std::string_view copy_jobs_space = "tenant_copies";  ///< node records by the tenant whose collections are copied
/// The moves of one job, by collection.
std::string copy_moves_space(const tenant_id& from);

enum class copy_kind : std::uint8_t { clone, transfer_ownership, files };
std::string_view name_of(copy_kind kind);

enum class export_format : std::uint8_t {
  backup,  ///< one file that a restore takes (contract backup.md §4)
  jsonl,   ///< a line for each point
  npy,     ///< vectors apart, for NumPy; the lines have the rest, in the same order
  fvecs,   ///< likewise, for what searches vectors
};
std::string_view name_of(export_format format);
/// None: no such format.
std::optional<export_format> export_format_of(std::string_view name);

struct copy_wish {
  copy_kind kind = copy_kind::clone;
  tenant_id target;            ///< nil: files
  bool delete_source = false;  ///< each collection, once it is elsewhere
  export_format format = export_format::backup;
  std::string directory = {};  ///< of the files; "": the node finds a name
  bool overwrite = false;      ///< a clone replaces the target's collections of the same name
  bool operator==(const copy_wish&) const = default;
};

struct copy_job {
  std::string id;  ///< a UUID
  tenant_id from;
  copy_wish wish;
  std::string directory;  ///< of the files, below the tenant's in tenancy.export_dir
  /// How often each tenant was erased before: who comes back is somebody else.
  std::uint64_t from_erasures = 0, target_erasures = 0;
  std::int64_t started_ms = 0;
  std::int64_t ended_ms = 0;  ///< 0: not yet
  std::uint64_t version = 0;  ///< of its record; 0: there is none
  std::vector<collection_move> moves;  ///< by name; records of their own
};
/// "clone to …: 3 of 3 collections, 705 vectors", for the audit log.
std::string outcome_of(const copy_job& job);
/// Without the moves.
std::string encode_copy_job(const copy_job& job);
/// ec::corrupt_data.
result<copy_job> decode_copy_job(std::string_view json);

}  // namespace waggle
