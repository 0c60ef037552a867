// A shard's jobs that change no file of its manifest: warming, saving index files, and packing (ADR 0141).
#include <algorithm>
#include <filesystem>
#include <utility>

#include "storage/payload/saved_column.hpp"
#include "storage/segment/index_file.hpp"
#include "storage/shard/seal_policy.hpp"
#include "storage/shard/shard_core.hpp"
#include "storage/shard/space_indexes.hpp"
#include "storage/shard/spill.hpp"

namespace waggle {

void shard_core::set_indexes(std::vector<declared_index> indexes) {
  if (indexes == config_.indexes) return;
  config_.indexes = std::move(indexes);
  for (auto& u : units_) u.saved = false;
}

std::optional<build_job> shard_core::next_warm_job() {
  const auto cold =
      std::ranges::find_if(units_, [](const unit& u) { return !u.file.empty() && u.run->file()->is_cold(); });
  if (job_out_ || cold == units_.end()) return std::nullopt;
  job_out_ = true;
  return build_job(job_kind::warm, config_, {cold->file, cold->range}, {{cold->run, cold->rows}});
}

std::optional<build_job> shard_core::next_save_job() {
  for (auto& u : units_) {
    if (job_out_ || u.file.empty() || std::exchange(u.saved, true)) continue;
    const auto& file = *u.run->file();
    if (file.paged() != nullptr || is_spill(u.file) || u.updates) continue;
    const bool is_worth_it = file.graph() != nullptr || state_of_spaces(file, config_).any_graph ||
                             file.mapping().bytes().size() >= config_.bounds.cold_bytes_min;
    if (!is_worth_it) continue;
    // A reader deletes an index file in which it finds damage.
    if (std::error_code unknown; file.saved_indexes() == signature_of(config_.indexes) &&
                                 std::filesystem::exists(index_file_of(file.mapping().path()), unknown))
      continue;
    job_out_ = true;
    return build_job(job_kind::save, config_, {u.file, u.range}, {{u.run, u.rows}});
  }
  return std::nullopt;
}

const shard_core::unit* shard_core::packed_tail() const {
  const auto* file = tail_is_open_ && !units_.empty() ? units_.back().run->file() : nullptr;
  return file != nullptr && file->is_packed() ? &units_.back() : nullptr;
}

bool shard_core::is_worth_packing() const {
  constexpr std::uint64_t list_bytes_min = std::uint64_t{64} << 10, packed_bytes_max = std::uint64_t{16} << 20;
  const auto list_bytes = active_->lists()->words.bytes() + active_->lists()->as_written.bytes();
  if (list_bytes < list_bytes_min) return false;
  const auto* packed = packed_tail();
  auto held = active_->bytes();
  if (packed != nullptr) held += packed->run->bytes();
  const auto rows = active_unit_.live() + (packed != nullptr ? packed->live() : 0);
  const auto bytes = held.vectors + held.payload;
  // Each pack copies all rows, so the lists have to grow in proportion first.
  return 4 * list_bytes >= held.total() && bytes <= packed_bytes_max && !is_worth_a_file(rows, bytes, config_.bounds);
}

std::optional<build_job> shard_core::next_pack_job() {
  if (job_out_ || !is_worth_packing()) return std::nullopt;
  const auto first = units_.size() - (packed_tail() != nullptr ? 1 : 0);
  freeze();
  tail_is_open_ = job_out_ = true;
  std::vector<build_job::source> sources;
  for (const auto& u : std::span(units_).subspan(first)) sources.push_back({u.run, u.rows});
  return build_job(job_kind::pack, config_, {{}, {units_[first].range.first, units_.back().range.last}},
                   std::move(sources));
}

}  // namespace waggle
