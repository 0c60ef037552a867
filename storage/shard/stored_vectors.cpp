#include "storage/shard/stored_vectors.hpp"

#include <algorithm>
#include <map>

#include "base/work_limit.hpp"
#include "storage/segment/row_checksums.hpp"
#include "storage/shard/row_gatherer.hpp"

namespace waggle {
namespace {

constexpr std::size_t rows_at_once = 256;

struct kept_vectors {
  std::shared_ptr<const row_run> run;
  std::vector<float> floats;
};

bool vectors_intact(const row_run& run, const row_fields& row) {
  const auto* update = run.updates() ? run.updates()->find(row.seq) : nullptr;
  if (!update) return run.file()->checksums().vectors_intact(row);
  auto in_file = row;
  in_file.seq = update->former;
  return run.file()->checksums().vectors_intact(in_file);
}

/// Of one run, whose block is `block`.
void read_some(const vector_block& block, std::span<found_row* const> rows) {
  std::vector<std::uint32_t> numbers;
  for (const auto* found : rows) {
    const auto floats_before = static_cast<std::size_t>(found->row.vector.data() - block.data);
    numbers.push_back(static_cast<std::uint32_t>(floats_before / block.dimension));
  }
  const auto kept = std::make_shared<kept_vectors>(kept_vectors{rows.front()->owner, std::vector<float>(rows.size() * block.dimension)});
  block.reader->read(block, numbers.data(), numbers.size(), kept->floats.data());
  const float* next = kept->floats.data();
  for (auto* found : rows) {
    found->row.vector = {next, block.dimension};
    found->owner = {kept, kept->run.get()};
    next += block.dimension;
  }
}

}  // namespace

void read_vectors(std::span<found_row* const> rows) {
  std::map<const row_run*, std::vector<found_row*>> by_run;
  row_gatherer paged;
  for (auto* found : rows) {
    if (!found->owner) continue;  // it came over a line
    if (found->row.vectors_unread) {
      work_limit::check();
      paged.add_vectors(*found->owner->file(), found->row);
    }
    const auto block = found->owner->stretch_at(0).block;
    const bool on_disk = block.reader && found->row.vector.data() >= block.data && found->row.vector.data() < block.row(block.count);
    if (on_disk) by_run[found->owner.get()].push_back(found);
  }
  for (const auto& [run, all] : by_run) {
    const auto block = run->stretch_at(0).block;
    for (std::size_t first = 0; first < all.size(); first += rows_at_once) {
      work_limit::check();
      read_some(block, std::span(all).subspan(first, std::min(rows_at_once, all.size() - first)));
    }
  }
  for (const auto* found : rows) {
    const auto* file = found->owner ? found->owner->file() : nullptr;
    if (file && !file->paged() && !vectors_intact(*found->owner, found->row)) file->mapping().guard().mark_damaged();
  }
}

}  // namespace waggle
