#pragma once
// Writes a native backup from a consistent view (docs/internals/formats/backup.md). Memory is bounded by a page of points, and by the ids that
// changed. Blocking; one thread.
#include "storage/backup/backup_file.hpp"
#include "storage/backup/backup_record.hpp"
#include "storage/backup/native_changes.hpp"
#include "storage/backup/work_watch.hpp"
#include "storage/segment/carried_graph.hpp"

namespace waggle {

/// As `read_graph_piece`; blocks. Empty: a file without graphs, which earlier programs read, too.
using graph_source = std::function<result<std::string>(const graph_piece_place&)>;

/// The backup that an incremental one adds to, made of the same tenant by the same log.
struct native_base {
  std::string checksum;
  std::vector<native::file::section> sections;
};

/// `about`: what is known before the file is there. `base`: null for a full one. SHUTTING_DOWN once `watch` says so. It hears of
/// each point twice, as of one that is written as JSON.
result<void> write_native_archive(const tenant_view& view, const std::vector<const viewed_collection*>& what, const backup_record& about,
                                  const native_base* base, const graph_source& graphs, packed_output& out, const work_watch& watch);

/// How many points there are, and their Merkle root, as in a file of them.
result<std::pair<std::uint64_t, std::string>> merkle_root_of(point_cursor& points, const work_watch& watch);

}  // namespace waggle
