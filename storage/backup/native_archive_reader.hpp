#pragma once
// Reads a native backup as a whole, also when it is an incremental one: each collection is put together from what it has and what the ones
// before it have, entry by entry, the newest counts. Memory grows with a frame for each file. Blocking; one thread at a time.
#include <set>

#include "storage/backup/archive_reader.hpp"
#include "storage/backup/native_file.hpp"

namespace waggle {

result<native::file> open_native_file(const std::filesystem::path& path, native::file::bounds limits);

class native_archive_reader final : public archive_reader {
 public:
  static result<std::unique_ptr<archive_reader>> open(const std::vector<std::filesystem::path>& files, bounds limits);
  /// The same of bytes that are no files.
  static result<std::unique_ptr<archive_reader>> open(std::vector<native::file> files, bounds limits);
  result<archive_part> next() override;

 private:
  native_archive_reader(std::vector<native::file> files, bounds limits) : files_(std::move(files)), limits_(std::move(limits)) {}
  using section = native::file::section;
  /// One file's entries of the collection that is being read.
  struct lane {
    native::entry_cursor cursor;
    const native::entry* now = nullptr;
    bool taken = true;  ///< `now` is done with
  };
  result<void> begin_collection();
  /// The next point that there is. None: that was the last.
  result<const native::entry*> next_live();
  /// Behind its points: a piece of a graph, or its end.
  result<archive_part> with_rest(archive_part part);
  result<archived_collection> finish_collection();

  const std::vector<native::file> files_;  ///< the newest first
  const bounds limits_;
  std::size_t at_ = 0;       ///< the collection that is being read
  std::vector<lane> lanes_;  ///< empty between collections; the newest first
  std::optional<native::graph_cursor> graphs_;  ///< in the file of the last lane
  merkle_root root_;
  std::uint64_t points_ = 0, bytes_ = 0;
  std::set<std::string> names_;
  std::size_t kept_bytes_ = 0;
  json_parser parser_;
};

}  // namespace waggle
