#pragma once
// The bytes of the archive's objects (docs/internals/formats/archive.md). Pure; any thread. Bad bytes: BACKUP_CORRUPT.
#include <limits>
#include <vector>

#include "storage/archive/object_names.hpp"
#include "storage/seal/backup_keys.hpp"

namespace waggle {

failure damaged_object(std::string_view name);

/// A chunk's `change_list`, or lines of an audit log. It opens under that name only.
std::string seal_object(const secret_key& key, const std::string& name, std::string_view content);
result<std::string> open_object(const secret_key& key, const std::string& name, std::string_view sealed);

/// The parts follow the header in this order.
struct batch_part {
  chunk_name name;
  std::uint64_t bytes = 0;
};
std::string encode_batch_header(const std::vector<batch_part>& parts);
result<std::vector<batch_part>> decode_batch_header(std::string_view bytes);

/// `masters` is null without encryption at rest.
result<std::string> wrap_stream_key(const secret_key& key, const backup_keys* masters);
/// CONFLICT if it needs another master key.
result<secret_key> unwrap_stream_key(std::string_view object, const backup_keys* masters);
/// By the object's size, which a listing has.
bool is_unwrapped_stream_key(std::uint64_t bytes);

inline constexpr std::int64_t newest_time = std::numeric_limits<std::int64_t>::max();

/// The history of one cluster. A restore or a claim begins another.
struct archive_timeline {
  std::uint64_t number = 0;
  std::int64_t began_ms = 0;
  std::int64_t from_ms = newest_time;  ///< the time of the earlier timelines from which it goes on
  bool operator==(const archive_timeline&) const = default;
};

/// Which cluster may write and collect.
struct owner_document {
  std::string token;
  std::int64_t written_ms = 0;
  std::int64_t earliest_ms = 0;             ///< what only a restore to an earlier time needs may be collected
  std::vector<archive_timeline> timelines;  ///< oldest first; never empty
};
std::string encode_owner_document(const owner_document& owner);
result<owner_document> decode_owner_document(std::string_view json);

}  // namespace waggle
