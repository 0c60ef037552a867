#pragma once
// An incremental backup and all that it adds to, written as a full one at the same position: later ones can go on from it. Memory is bounded by a
// frame of each file. Blocking; one thread.
#include <filesystem>
#include <vector>

#include "storage/backup/archive_reader.hpp"
#include "storage/backup/backup_file.hpp"
#include "storage/backup/backup_record.hpp"
#include "storage/backup/work_watch.hpp"

namespace waggle {

/// `files`: the newest first. What comes back has the Merkle root of each collection's points as the files have it. INVALID_BACKUP, SHUTTING_DOWN.
result<std::vector<archived_collection>> write_joined(const std::vector<std::filesystem::path>& files, const archive_reader::bounds& limits,
                                                      const backup_record& about, packed_output& out, const work_watch& watch);

/// All of it is read. INVALID_BACKUP: other collections or points are in the file than were put there.
result<void> compare_joined(const std::filesystem::path& file, const archive_reader::bounds& limits, const std::vector<archived_collection>& with,
                            const work_watch& watch);

}  // namespace waggle
