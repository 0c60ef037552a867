#include "storage/shard/spill.hpp"

#include <cinttypes>
#include <cstdio>

#include "storage/index/vector_block.hpp"
#include "storage/segment/segment_writer.hpp"

namespace waggle {
namespace {
struct spilled_rows final : row_source {
  row_fields row(std::size_t number) const override { return fields[number]; }
  const document_terms* terms(std::size_t) const override { return nullptr; }
  std::vector<row_fields> fields;
};
}  // namespace

segment_ref spill_of(seq_range range) {
  char name[40];
  std::snprintf(name, sizeof name, "%016" PRIx64 "-%016" PRIx64 "-0", range.first.value, range.last.value);
  return {std::string(name).append(spill_ending), range};
}

bool spills_free_memory(const shard_config& config) {
  return writes_paged_files(config) || !holds_files_in_memory(config.directory);
}

bool pages_spills(const shard_config& config) {
  return writes_paged_files(config) && holds_files_in_memory(config.directory);
}

result<segment_ref> write_spill(const shard_config& config, seq_range range, std::span<row> rows) {
  spilled_rows source;
  std::vector<picked_row> picked;
  source.fields.reserve(rows.size());
  picked.reserve(rows.size());
  for (auto& [seq, p] : rows) {
    if (!p.vector.empty() && p.vector.size() != config.dimension) return failure(ec::dimension_mismatch);
    // `reserve` on the payload itself would double its capacity.
    std::string padded;
    padded.reserve(p.payload.size() + segment_payload_padding);
    padded.append(p.payload).swap(p.payload);
    const float norm = config.measure == metric::cosine ? inverse_norm(p.vector) : 0;
    picked.push_back({&source, static_cast<std::uint32_t>(picked.size())});
    source.fields.emplace_back(fields_of(seq, p)).inverse_norm = norm;
  }
  auto ref = spill_of(range);
  segment_plan plan{config.key, config.measure, config.dimension, range, std::nullopt};
  plan.analysis = config.analysis;
  if (pages_spills(config)) plan.paged_as = config.vectors_as;
  const std::atomic<bool> never{false};
  if (auto written = write_segment(config.directory + "/" + ref.file, plan, picked, never); !written)
    return written.error();
  return ref;
}

}  // namespace waggle
