#pragma once
// Reads a backup, whatever format its file has and whoever wrote it: everything is checked while it streams, and memory is bounded by a
// page of points. Blocking; one thread at a time.
//
//   next ─▶ points of the first collection ─▶ … ─▶ its last, and what it is ─▶ points of the second ─▶ … ─▶ end
#include <filesystem>
#include <memory>
#include <optional>
#include <vector>

#include "storage/backup/collection_settings.hpp"
#include "storage/backup/native_codec.hpp"
#include "storage/backup/work_watch.hpp"

namespace waggle {

struct archive_part {
  std::vector<point> points;                 ///< of one collection
  std::optional<native::graph_piece> graph;  ///< of it, behind its points
  std::optional<archived_collection> ended;  ///< these were its last
  bool end = false;                          ///< there is no other collection
};

class archive_reader {
 public:
  struct bounds {
    std::size_t payload_bytes_max = 0;
    bool foreign = false;  ///< also refuse what unpacks to more than 200 times its size, or to more than:
    std::uint64_t unpacked_bytes_max = 0;
    bool hash = false;     ///< compare the points with what the file says of them
    bool graphs = true;    ///< else they are checked, and left out
    collection_default_settings defaults;
  };
  /// Of an incremental backup `files` begins with its own, and the one that each adds to follows it.
  static result<std::unique_ptr<archive_reader>> open(const std::vector<std::filesystem::path>& files, bounds limits);
  virtual ~archive_reader() = default;

  /// INVALID_BACKUP with a reason; a failure of the disk.
  virtual result<archive_part> next() = 0;

 protected:
  static constexpr std::size_t page_bytes = 512u << 10, page_points = 512;
};

/// Everything that it has, checked point by point. SHUTTING_DOWN once `watch` says so.
result<std::vector<archived_collection>> contents_of(const result<std::unique_ptr<archive_reader>>& reader, const work_watch& watch);

}  // namespace waggle
