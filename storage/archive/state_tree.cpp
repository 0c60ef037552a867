#include "storage/archive/state_tree.hpp"

#include <algorithm>
#include <ranges>
#include <set>

namespace waggle {
namespace {
/// Chunks are uploaded in order, so the last one finishes the upload.
bool is_finished(const std::map<std::uint64_t, stored_chunk>& chunks) { return chunks.rbegin()->second.name.is_last; }

bool is_whole(const std::map<std::uint64_t, stored_chunk>& chunks) {
  return is_finished(chunks) && chunks.rbegin()->first + 1 == chunks.size();
}
}  // namespace

std::vector<timeline_cut> cuts_at(std::span<const archive_timeline> timelines, std::int64_t time_ms) {
  std::vector<timeline_cut> cuts;
  for (const auto& one : std::views::reverse(timelines)) {
    if (one.began_ms > time_ms && &one != &timelines.front()) continue;
    cuts.push_back({one.number, time_ms});
    time_ms = std::min(time_ms, one.from_ms);
  }
  return cuts;
}

void state_tree::add(stored_chunk chunk) {
  auto& all = states_[chunk.name.state];
  const auto number = chunk.name.number;
  all.insert_or_assign(number, std::move(chunk));
}

bool state_tree::has_timeline(std::uint64_t timeline) const {
  const auto first = states_.lower_bound({timeline});
  return first != states_.end() && first->first.timeline == timeline;
}

std::optional<archived_state> state_tree::newest(const timeline_cut& cut) const {
  for (const auto& [state, all] : std::views::reverse(states_))
    if (state.timeline == cut.timeline && state.time_ms <= cut.until_ms && is_finished(all)) return state;
  return std::nullopt;
}

state_tree::states::const_iterator state_tree::find(std::uint64_t timeline, std::uint64_t sequence) const {
  const auto last = states_.lower_bound({timeline, sequence + 1});
  auto best = states_.end();
  for (auto one = states_.lower_bound({timeline, sequence}); one != last; ++one)
    if (best == states_.end() || !is_whole(best->second)) best = one;
  return best;
}

result<std::vector<stored_chunk>> state_tree::chunks_of(std::uint64_t timeline, std::uint64_t sequence) const {
  std::vector<stored_chunk> needed;
  while (sequence != 0) {
    const auto found = find(timeline, sequence);
    if (found == states_.end() || !is_whole(found->second) || found->first.parent >= sequence)
      return failure(ec::backup_corrupt, "The archive lacks an object of the state " + std::to_string(timeline) + "-" +
                                             std::to_string(sequence));
    for (const auto& [number, chunk] : std::views::reverse(found->second)) needed.push_back(chunk);
    sequence = found->first.parent;
  }
  std::ranges::reverse(needed);
  return needed;
}

std::optional<std::int64_t> state_tree::last_intact_ms(std::span<const timeline_cut> cuts,
                                                       std::int64_t before_ms) const {
  std::map<std::uint64_t, std::int64_t> intact;
  for (const auto& cut : cuts) {
    for (const auto& [state, all] : states_)
      if (state.timeline == cut.timeline && state.time_ms <= cut.until_ms && state.time_ms < before_ms &&
          is_whole(all) && (state.parent == 0 || intact.contains(state.parent)))
        intact.emplace(state.sequence, state.time_ms);
    if (!intact.empty()) return intact.rbegin()->second;
  }
  return std::nullopt;
}

std::vector<stored_chunk> state_tree::garbage(std::span<const archive_timeline> timelines, std::int64_t edge_ms,
                                              std::uint64_t kept) const {
  std::set<archived_state> needed;
  const auto keep = [&](std::uint64_t timeline, std::uint64_t sequence) {
    auto one = find(timeline, sequence);
    while (one != states_.end() && needed.insert(one->first).second) one = find(timeline, one->first.parent);
  };
  const auto keep_at = [&](std::int64_t time_ms) {
    for (const auto& cut : cuts_at(timelines, time_ms))
      if (const auto state = newest(cut)) return keep(state->timeline, state->sequence);
  };
  keep(timelines.back().number, kept);
  keep_at(edge_ms);
  keep_at(newest_time);
  for (const auto& one : timelines)
    if (one.began_ms > edge_ms) keep_at(one.began_ms);
  for (const auto& [state, all] : states_)
    if (state.time_ms > edge_ms) keep(state.timeline, state.sequence);
  std::vector<stored_chunk> unneeded;
  // Newest first and last chunk first: what an interrupted collection leaves is no finished state that lacks a chunk.
  for (const auto& [state, all] : std::views::reverse(states_))
    if (state.time_ms <= edge_ms && !needed.contains(state))
      for (const auto& [number, chunk] : std::views::reverse(all)) unneeded.push_back(chunk);
  return unneeded;
}

bool batch_picker::needs(const batch_name& batch) {
  done_ = done_ || batch.sequence < oldest_;
  if (done_ || batch.time_ms > until_ms_) return false;
  if (oldest_ == 0) oldest_ = batch.oldest;
  return true;
}

}  // namespace waggle
