#pragma once
// What is asked of backups, and what reading one all through has found. Pure.
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "storage/backup/backup_record.hpp"
#include "storage/backup/collection_settings.hpp"

namespace waggle {

/// Ids of backups that who asks for a new one has no right to: none of them may be retired for it.
using spared_backups = std::set<std::string>;

struct backup_wish {
  std::string name;
  std::optional<std::string> description;
  std::optional<std::vector<std::string>> collections;  ///< bare names; none: all
  std::string request_key;                              ///< the client's idempotency key; "" = none
  backup_kind kind;
  spared_backups spared;
  std::string resumed_id = {};  ///< of a suspended job that starts again
  bool skip_lost = false;  ///< leave out the points whose vectors are lost; not incremental
};

/// A file that comes at once, or in pieces.
struct upload_piece {
  std::string key;  ///< what the client calls the whole of it; "" = this is all
  std::uint64_t offset = 0;
  std::uint64_t size = 0;  ///< of the whole
  std::string bytes;
};
struct upload_wish {
  std::string name;
  std::string checksum;  ///< SHA-256 that the file must have; "" = whatever it has
  spared_backups spared;
};

struct restore_wish {
  std::string backup_id;  ///< "": the tenant's own past, at
  std::uint64_t lsn = 0;
  std::string suffix;  ///< of the names of all that are not renamed
  bool overwrite = false;
  std::optional<std::vector<std::string>> collections;
  std::map<std::string, std::string> rename;
  std::string graph_as = {};  ///< the collection that gets a copy of the graph; "": none
  bool aliases = true;  ///< a key that is limited to some collections makes none
  std::int64_t archive_ms = 0;  ///< not 0: the tenant as the archive has it at that time, instead of `lsn`
  bool operator==(const restore_wish&) const = default;
};

struct backup_verdict {
  std::string computed;  ///< checksum of the file; "": it can't be read
  bool whole = false;
  std::vector<archived_collection> collections;
};

}  // namespace waggle
