#include "storage/shard/view_damage.hpp"

#include <algorithm>

#include "base/work_limit.hpp"
#include "storage/segment/payload_file.hpp"
#include "storage/segment/row_checksums.hpp"
#include "storage/segment/segment_reads.hpp"
#include "storage/shard/id_order.hpp"
#include "storage/shard/row_run.hpp"

namespace waggle {
namespace {

bool tests_ids_or_vectors(const filter_clauses& clauses) {
  for (const auto* conditions : {&clauses.must, &clauses.should, &clauses.must_not, &clauses.min_should})
    for (const auto& condition : *conditions) {
      if (std::holds_alternative<id_condition>(condition) || std::holds_alternative<vector_condition>(condition))
        return true;
      if (const auto* group = std::get_if<group_condition>(&condition); group && tests_ids_or_vectors(*group->clauses))
        return true;
    }
  return false;
}

/// The payload index is in memory. If it was built from intact payloads, the rows that it excludes need no check.
bool hides_no_match(const row_run& run, const filter& accept, bool first_page) {
  constexpr std::size_t rows_with_index_min = 1024;
  const auto& file = *run.file();
  const auto& checksums = file.checksums();
  const auto selected = file.rows() < rows_with_index_min ? nullptr : run.values().select(accept);
  // A later page may have used an older selection, and with it the id order.
  const bool reads_other_keys =
      !first_page || !selected || selected->count >= listed_rows_min || tests_ids_or_vectors(*accept.clauses());
  if (reads_other_keys &&
      !std::ranges::all_of(file.spaces(), [](const auto& space) { return space->checksums().keys_intact(); }))
    return false;
  if (accept.matches_all()) return checksums.keys_intact();
  if (!selected || !checksums.index_is_verified()) return checksums.all_intact();
  std::vector<std::uint32_t> candidates;
  selected->for_each([&candidates](std::uint32_t row) { candidates.push_back(row); });
  return (!reads_other_keys || checksums.keys_intact()) && checksums.rows_intact(candidates);
}

bool within_work_limit(std::uint64_t /*bytes*/) {
  work_limit::check();
  return true;
}
}  // namespace

std::vector<std::string> damaged_files(const shard_view& view) {
  std::vector<std::string> paths;
  for (const auto& part : view.parts()) {
    if (const auto* file = part.rows->file(); file && file->damaged()) paths.push_back(file->mapping().path());
    if (const auto* updates = part.rows->updates(); updates && updates->mapping().guard().damaged())
      paths.push_back(updates->mapping().path());
  }
  return paths;
}

void mark_file_damaged(const shard_view& view, std::string_view path) {
  for (const auto& part : view.parts())
    if (const auto* file = part.rows->file(); file && file->mapping().path() == path)
      file->mapping().guard().mark_damaged();
}

result<std::vector<found_row>> verified_matching(shard_view::views shards, const filter& accept, std::size_t limit,
                                                 std::string_view after_id) {
  auto page = shard_view::matching(shards, &accept, limit, after_id, false);
  const bool first_or_last = after_id.empty() || page.size() < limit;
  bool damaged = false;
  // The view of remote shards has no parts; they call this function themselves.
  for (const auto& view : shards)
    for (const auto& part : view->parts()) {
      const auto* file = part.rows->file();
      if (!file) continue;
      const bool is_verified = file->paged() != nullptr;  // block by block, as it was read
      if (!is_verified && first_or_last && !hides_no_match(*part.rows, accept, after_id.empty()))
        file->mapping().guard().mark_damaged();
      damaged = damaged || file->damaged();
      if (const auto* updates = part.rows->updates())
        damaged = damaged || !(first_or_last ? updates->verify(within_work_limit) : updates->mapping().check());
    }
  if (damaged) return segment_reads::refusal();
  return page;
}

}  // namespace waggle
