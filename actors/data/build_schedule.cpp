#include "actors/data/build_schedule.hpp"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "actors/data/collection_reader.hpp"
#include "actors/data/view_cell.hpp"

namespace waggle {
namespace {

/// By the measure that refuses writes. The rest is kept for deletes and their compactions.
bool is_nearly_full(const std::filesystem::path& directory) {
  std::error_code unknown;
  const auto disk = std::filesystem::space(directory, unknown);
  const auto used = disk.capacity - disk.free;
  return !unknown && used > (used + disk.available) / 100 * limits::storage_full_percent;
}

}  // namespace

void build_schedule::note_write(std::size_t changes) {
  constexpr std::int64_t quiet_us = 5'000'000, first_answer_us = 100'000;
  const auto now_us = node_.time.steady_us();
  meter_.note_write(changes, now_us);
  if (changes != 0)
    quiet_from_us_ = now_us + quiet_us;
  else
    warm_from_us_ = now_us + first_answer_us;
}

write_pace build_schedule::pace(const view_cell& cell) const {
  const bool searched = std::abs(node_.time.unix_ms() - cell.searched_ms) <= pace_meter::pause_us / 1000;
  const auto measured = meter_.at(node_.time.steady_us(), searched);
  if (measured == write_pace::trickle || measured == write_pace::idle) return measured;
  // The budget delays a writer whose backlog takes half of the free room.
  return node_.memory->has_spare(2 * cell.memory.now().unsealed) ? measured : write_pace::forced;
}

std::optional<build_job> build_schedule::next_job(shard_core& core, const view_cell& cell, bool new_files,
                                                  bool hibernates) {
  defers_ = false;
  due_us_.reset();
  // Warming takes several cores, which the request that has caused the load needs first.
  const auto is_cold = [](const auto& file) { return file.second->is_cold(); };
  if (!forced_ && !hibernates && node_.time.steady_us() < warm_from_us_ &&
      std::ranges::any_of(core.open_files(), is_cold)) {
    defers_ = true;
    due_us_ = warm_from_us_;
    return std::nullopt;
  }
  if (auto job = core.next_warm_job()) return job;
  if (forced_) {
    const auto at_once = is_nearly_full(node_.data_dir) ? write_pace::low_disk : write_pace::forced;
    if (auto job = core.next_job(new_files, at_once)) return job;
  }
  forced_ = false;
  const auto now = hibernates ? write_pace::idle : pace(cell);
  // Whatever is due at any pace is due when idle.
  if (!new_files || !core.has_build_at(write_pace::idle)) return core.next_job(false);
  if (core.has_build_at(now) && is_nearly_full(node_.data_dir)) return core.next_job(true, write_pace::low_disk);
  if (auto job = core.next_job(true, now)) return job;
  const bool after_pause = core.has_build_at(write_pace::trickle);
  // The memory reclaimer seals no shard that seems to be building.
  defers_ = after_pause && now != write_pace::forced;
  due_us_ = after_pause ? meter_.trickle_from_us() : meter_.idle_from_us();
  return std::nullopt;
}

std::optional<build_job> build_schedule::next_upkeep(shard_core& core, bool hibernates) {
  if (auto job = core.next_save_job()) {
    if (!is_nearly_full(node_.data_dir)) return job;
    core.give_up();
  }
  if (hibernates || !core.is_worth_packing()) return std::nullopt;
  if (node_.time.steady_us() >= quiet_from_us_) return core.next_pack_job();
  due_us_ = std::min(due_us_.value_or(quiet_from_us_), quiet_from_us_);
  return std::nullopt;
}

std::optional<std::chrono::microseconds> build_schedule::take_timer() {
  constexpr std::int64_t margin_us = 10'000;  // a timer must not fire before its time by this clock
  const auto due_us = std::exchange(due_us_, std::nullopt);
  if (!due_us) return std::nullopt;
  const auto now_us = node_.time.steady_us();
  std::erase_if(timers_us_, [now_us](std::int64_t at_us) { return at_us <= now_us; });
  if (!timers_us_.empty() && timers_us_.back() <= *due_us) return std::nullopt;
  timers_us_.push_back(*due_us);
  return std::chrono::microseconds(std::max<std::int64_t>(*due_us - now_us, 0) + margin_us);
}

}  // namespace waggle
