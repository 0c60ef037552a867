#include "actors/operations/point_reads.hpp"

#include <algorithm>

#include "actors/operations/chunked_texts.hpp"
#include "actors/operations/lost_vectors.hpp"
#include "storage/apply/lost_points.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/shard/stored_vectors.hpp"

namespace waggle::ops {
namespace {

point_record record_of(const row_fields& row) {
  point_record made{row.seq, {}};
  made.data.id = point_id::trusted(std::string(row.id), row.integer_id);
  made.data.vector.assign(row.vector.begin(), row.vector.end());
  made.data.payload = row.payload;
  made.data.named = row.vectors.copy_named();
  made.data.sparse = {{row.sparse.indices.begin(), row.sparse.indices.end()},
                      {row.sparse.values.begin(), row.sparse.values.end()}};
  return made;
}

/// The points that match, as `collection_reader::list` gives all of them.
point_page matching_page(shard_view::views views, const filter& accept, std::size_t limit, std::size_t offset,
                         const std::string& after, std::size_t bytes_max) {
  point_page page;
  page.total = shard_view::count(views, &accept);
  const auto skipped = after.empty() ? offset : 0;
  if (skipped >= page.total) return page;
  auto found = shard_view::matching(views, &accept, skipped + limit + 1, after, shard_view::line_of(views) != nullptr);
  found.erase(found.begin(), found.begin() + static_cast<std::ptrdiff_t>(std::min(found.size(), skipped)));
  std::size_t taken = 0, bytes = 0;
  while (taken < std::min(limit, found.size()) && (taken == 0 || bytes < bytes_max)) {
    const auto& one = found[taken++].row;
    bytes += one.id.size() + one.payload.size() + one.vector.size_bytes() + 2 * one.sparse.values.size_bytes() +
             one.vectors.named_bytes();
  }
  const bool more = taken < found.size();
  found.resize(taken);
  read_vectors(found);
  for (const auto& shown : found) page.points.push_back(record_of(shown.row));
  if (more) page.next_cursor = page.points.back().data.id.str();
  return page;
}

}  // namespace

reply<stored_point> get_point(context& c, const std::string& name, const std::string& id) {
  auto reader = co_await c.db.open(c.scope, name, false);
  if (!reader) co_return reader.error();
  auto work = c.db.read_disk(c.scope, [&]() -> result<stored_point> {
    std::vector<std::string> chunk_ids;
    auto found = get_point_or_text(**reader, id, &chunk_ids);
    if (!found) return found.error();
    if (!*found) return failure(ec::vector_not_found, "Vector '" + id + "' not found");
    return stored_point{std::move(**found), std::move(chunk_ids), *reader};
  });
  co_return co_await std::move(work);
}

reply<point_page> list_points(context& c, const collection_reader& reader, const std::optional<filter>& accept,
                              std::size_t limit, std::size_t offset, const std::string& after, std::size_t bytes_max,
                              bool with_vectors) {
  auto read = [&, limit, offset, bytes_max]() -> result<point_page> {
    if (!accept) {
      auto page = reader.list(limit, offset, after, bytes_max);
      c.scope.set_needs_vectors(with_vectors);
      if (page && page->lost != 0 && !c.scope.goes_on_without(page->lost)) return vectors_are_lost();
      return page;
    }
    const auto views = reader.views();
    if (const auto usable = check_lost_vectors(c.scope, views, with_vectors, &*accept); !usable) return usable.error();
    return matching_page(views, *accept, limit, offset, after, bytes_max);
  };
  if (accept) co_return co_await c.db.compute(c.scope, read);
  while (true) {
    auto page = co_await c.db.read_disk(c.scope, read);
    if (page || page.error().reason != failure_reason::snapshot_task_running || c.scope.deadline_ms() == 0)
      co_return page;
    // A restore or a large write has begun under the scan. Opening the collection waits for its end.
    const auto waited = co_await c.db.open(c.scope, reader.record().config.name, false);
    if (!waited) co_return waited.error();
  }
}

}  // namespace waggle::ops
