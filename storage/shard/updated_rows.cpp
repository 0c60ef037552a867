// The rows of a shard whose payload updates have kept their places (ADR 0143). A unit reserves the range of their
// versions, until a build writes them into a segment that covers it.
#include <algorithm>
#include <utility>

#include "storage/shard/shard_core.hpp"
#include "storage/shard/updated_run.hpp"

namespace waggle {

shard_core::unit shard_core::sealed_unit(segment_ref ref, std::shared_ptr<const segment> file,
                                         std::shared_ptr<const payload_file> updates) {
  unit made{nullptr, std::move(ref.file), ref.range, file->rows()};
  if (updates)
    made.run = std::make_shared<updated_run>(std::move(file), updates);
  else
    made.run = std::make_shared<sealed_run>(std::move(file));
  made.updates = std::move(updates);
  return made;
}

result<void> shard_core::lay_over(payload_updates&& updates) {
  for (auto& [name, file] : updates.files) {
    const auto u = std::ranges::find(units_, name, &unit::file);
    if (u == units_.end()) return failure::internal("lay_over: a segment is not open");
    for (const auto& one : file->rows()) live_.bytes += one.size - u->run->keys(one.row).payload.size();
    *u = sealed_unit({u->file, u->range}, u->run->as_sealed()->shared_file(), std::move(file));
  }
  for (auto& [versions, others] : updates.ranges) {
    for (const auto& one : others) {
      if (one.data.vector.empty())
        default_column_ = false;
      else if (one.data.vector.size() != config_.dimension)
        return failure(ec::dimension_mismatch);
    }
    const auto run = new_run();
    unit reserving{run, {}, versions};
    reserving.reserves = true;
    for (auto& one : others) {
      run->append(std::move(one), config_.indexes);
      count_row(*run, reserving.rows++, true);
    }
    units_.insert(std::ranges::upper_bound(units_, versions, {}, &unit::range), std::move(reserving));
    last_row_ = last_seq_ = std::max(last_seq_, versions.last);
    start_active();
  }
  return {};
}

std::pair<shard_core::unit*, std::size_t> shard_core::find_row(seq_no seq) {
  unit* holder = unit_holding(seq);
  if (holder == nullptr) return {};
  if (const auto row = holder->run->find(seq, holder->rows)) return {holder, *row};
  if (!holder->reserves) return {};
  for (auto& u : units_)
    if (const auto* update = u.updates ? u.updates->find(seq) : nullptr) return {&u, update->row};
  return {};
}

void shard_core::rewrite_updates() { rewrites_updates_ = std::ranges::any_of(units_, &unit::reserves); }

/// Earlier views go on showing the rows in their former places, so a run that stays is replaced, not marked.
void shard_core::install_updates(std::vector<unit>::iterator first, std::vector<unit>::iterator last,
                                 const built_segment& built) {
  const bool ends_updates = std::ranges::none_of(last, units_.end(), &unit::reserves);
  std::optional<unit> made;
  if (built.file) made = sealed_unit(built.ref, built.file, nullptr);
  for (auto u = units_.begin(); u != units_.end(); ++u) {
    if (!u->updates) continue;
    const auto& before = *u->run->as_sealed();
    const auto liveness = before.stretch_at(0);
    const auto moved = u->updates->rows_in(built.ref.range);
    for (const auto& one : moved) {
      const auto deleted_at = liveness.deleted_at(one.row);
      if (const auto row = made && deleted_at != 0 ? built.file->find(one.version) : std::nullopt) {
        made->run->mark_deleted(*row, deleted_at);
        ++made->dead;
      }
    }
    if (u >= first && u < last) continue;
    auto after = sealed_unit({u->file, u->range}, before.shared_file(), ends_updates ? nullptr : u->updates);
    carry_over_deletes(*u, after);
    for (const auto& one : moved) {
      if (liveness.deleted_at(one.row) != 0) continue;
      count_row(before, one.row, false);
      after.run->mark_deleted(one.row, last_seq_.value);
      ++after.dead;
    }
    if (before.rewrite_requested()) after.run->as_sealed()->request_rewrite();
    if (ends_updates) obsolete_.push_back(payload_file_of(u->file));
    *u = std::move(after);
  }
  for (auto u = first; u != last; ++u) {
    count_live_rows(*u, false);
    if (made) carry_over_deletes(*u, *made);
  }
  if (made) count_live_rows(*made, true);
  const auto place = units_.erase(first, last);
  if (made) units_.insert(place, std::move(*made));
  if (ends_updates) rewrites_updates_ = false;
}

}  // namespace waggle
