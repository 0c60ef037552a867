#include "storage/shard/row_gatherer.hpp"

#include <utility>

#include "base/work_limit.hpp"
#include "base/work_refused.hpp"
#include "storage/segment/paged_sections.hpp"
#include "storage/segment/row_checksums.hpp"

namespace waggle {

void row_gatherer::expect(const row_run& run, std::size_t number) {
  if (const auto* file = run.file(); file != nullptr && file->paged() != nullptr) {
    expected_[file].push_back(file->keys(number).payload);
    return;
  }
  const auto row = run.keys(number);
  __builtin_prefetch(row.id.data());
  __builtin_prefetch(row.payload.data());
}

row_fields row_gatherer::read_mapped(const segment& file, std::size_t number) {
  auto row = file.row(number);
  if (!file.checksums().row_intact(number, row)) file.mapping().guard().mark_damaged();
  return row;
}

row_fields row_gatherer::read_paged(const segment& file, std::size_t number) {
  work_limit::check();
  if (!std::exchange(requested_, true) && expected_.size() > 1)
    for (const auto& [other, payloads] : expected_) other->paged()->request(payloads);
  if (const auto payloads = expected_.extract(&file)) file.paged()->prefetch(payloads.mapped());
  auto row = file.partial_row(number, row_parts::payload);
  count(file, row.payload.size());
  if (parts_ == row_parts::all) add_vectors(file, row);
  return row;
}

void row_gatherer::add_vectors(const segment& file, row_fields& row) {
  file.paged()->read_vectors(row);
  count(file, row.vector.size_bytes() + row.vectors.named_bytes());
}

void row_gatherer::count(const segment& file, std::uint64_t bytes) {
  copied_bytes_ += bytes;
  auto& budget = file.paged()->budget();
  // A node whose indexes fill the budget still answers pages of the usual sizes.
  const bool is_large =
      copied_bytes_ > memory_budget::small_bytes && budget.used(memory_use::responses) > budget.limit() / 8;
  if (is_large && budget.used() > budget.limit()) throw work_refused(budget.refuse("so many points from disk"));
}

}  // namespace waggle
