#include "actors/data/delta_queue.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "storage/apply/records.hpp"

namespace waggle {

result<delta_queue::progress> delta_queue::entry::apply(shard_core& core, seq_no loaded_to, std::size_t& room,
                                                        bool stops_at_large_row) {
  constexpr std::size_t payload_weight = 32;  // its words are indexed
  constexpr std::size_t delete_weight = 128;
  constexpr std::size_t large_payload_bytes = std::size_t{16} << 10;
  if (needs_reload(loaded_to)) return progress::reload;
  for (; rows_taken < delta->rows.size(); ++rows_taken) {
    if (room == 0) return progress::partial;
    auto& next = delta->rows[rows_taken];
    if (next.seq <= loaded_to) continue;
    if (stops_at_large_row && next.data.payload.size() > large_payload_bytes) return progress::large_row;
    room -= std::min(room, sizeof next + next.data.vector.size() * sizeof(float) +
                               payload_weight * next.data.payload.size() + point_vectors(next.data).named_bytes());
    if (auto done = core.insert(std::move(next)); !done) return done.error();
  }
  for (; deletes_taken < delta->tombstones.size(); ++deletes_taken) {
    if (room == 0) return progress::partial;
    room -= std::min(room, delete_weight);
    const auto& deleted = delta->tombstones[deletes_taken];
    if (deleted.at <= loaded_to) continue;
    if (auto done = core.erase(deleted.victim, deleted.at); !done) return done.error();
  }
  return progress::whole;
}

void delta_queue::entry::acknowledge() {
  auto promise = std::exchange(shown, acknowledgement());
  if (promise.pending()) promise.deliver(result<bool>(true));
}

void delta_queue::push(std::shared_ptr<shard_delta> delta, acknowledgement shown, bool early) {
  entries_.push_back({std::move(delta), std::move(shown), 0, 0});
  auto& last = entries_.back();
  if (!early || last.delta->reload) return;
  early_bytes_ += sizeof(shard_delta) + last.delta->tombstones.size() * sizeof(shard_delta::tombstone);
  for (const auto& one : last.delta->rows) early_bytes_ += sizeof one + logical_bytes(one.data);
  if (early_bytes_ < limits::seal_bytes / 2) last.acknowledge();
}

bool delta_queue::needs_reload(seq_no loaded_to) const {
  return std::ranges::any_of(entries_, [loaded_to](const entry& one) { return one.needs_reload(loaded_to); });
}

result<delta_queue::progress> delta_queue::apply_front(shard_core& core, seq_no loaded_to, std::size_t& room,
                                                       bool stops_at_large_row) {
  if (const auto inserted = std::exchange(large_row_, nullptr); inserted && !*inserted) return inserted->error();
  return entries_.front().apply(core, loaded_to, room, stops_at_large_row);
}

std::function<void()> delta_queue::take_large_row(std::shared_ptr<shard_core> core) {
  auto& first = entries_.front();
  large_row_ = std::make_shared<result<void>>(failure::internal("a large row was not inserted"));
  return [core = std::move(core), delta = first.delta, at = first.rows_taken++, inserted = large_row_] {
    *inserted = core->insert(std::move(delta->rows[at]));
  };
}

void delta_queue::finish_front(function_ref<void()> publish) {
  auto first = std::move(entries_.front());
  entries_.pop_front();
  in_staged_write_ = first.delta->unfinished;
  publish();
  first.acknowledge();
}

delta_queue delta_queue::take_finished() {
  const auto last =
      std::find_if(entries_.rbegin(), entries_.rend(), [](const entry& one) { return !one.delta->unfinished; });
  delta_queue finished;
  finished.entries_.splice(finished.entries_.end(), entries_, entries_.begin(), last.base());
  early_bytes_ = 0;
  in_staged_write_ = false;
  return finished;
}

result<void> delta_queue::apply_all(shard_core& core, seq_no loaded_to) {
  result<void> status;
  for (auto& one : entries_) {
    auto room = std::numeric_limits<std::size_t>::max();
    if (const auto done = one.apply(core, loaded_to, room, false); !done) status = done.error();
  }
  return status;
}

void delta_queue::acknowledge_all() {
  early_bytes_ = 0;
  in_staged_write_ = false;
  for (auto& one : std::exchange(entries_, {})) one.acknowledge();
}

}  // namespace waggle
