#pragma once
// A backup's content: one JSON document (contract backup.md §4), written from a consistent view. Memory is bounded by a page of points.
// Blocking; one thread.
#include "base/json.hpp"
#include "storage/backup/backup_file.hpp"
#include "storage/backup/backup_record.hpp"
#include "storage/backup/tenant_view.hpp"
#include "storage/backup/work_watch.hpp"

namespace waggle {

/// SHA-256 over the `vectors` of a collection by id, as an array in RFC 8785 form.
class content_digest {
 public:
  void add(const point& p);
  std::uint64_t points() const { return points_; }
  std::string take_hex();

 private:
  sha256_stream hash_;
  json_parser parser_;
  std::string text_;
  std::uint64_t points_ = 0;
};

/// `about`: what is known before the file is there. SHUTTING_DOWN once `watch` says so. Looks at each point twice.
result<void> write_archive(const tenant_view& view, const std::vector<const viewed_collection*>& what, const backup_record& about,
                           packed_output& out, const work_watch& watch);

/// How many points there are, and their hash.
result<std::pair<std::uint64_t, std::string>> hash_content(point_cursor& points, const work_watch& watch);

}  // namespace waggle
