#include "net/peers/raft_outbox.hpp"

#include <utility>

namespace waggle {

raft_outbox::placement raft_outbox::push(message next, bool ahead) {
  constexpr std::size_t small_bytes = 4096;
  const auto size = next.text.size();
  const auto common = lanes_.find(shared);
  const bool delays =
      size > small_bytes && size + (common == lanes_.end() ? 0 : common->second.bytes) > raft_chunk_bytes;
  const lane_id id = !ahead && (delays || backlogged(next.group)) ? next.group.value : shared;
  const auto [at, opened] = lanes_.try_emplace(id);
  auto& into = at->second;

  // Entries of any size fit into an empty lane, and never displace heartbeats.
  std::size_t queued = 0;
  for (const auto& one : lanes_) queued += one.second.bytes;
  if (!into.waiting.empty() && (size > small_bytes ? queued : into.bytes) + size > bytes_max) return {id, false, true};

  // A follower rejects entries that overtake earlier ones.
  if (opened && id != shared && common != lanes_.end()) {
    auto earlier = std::exchange(common->second, lane());
    for (auto& one : earlier.waiting) {
      auto& target = one.group == next.group ? into : common->second;
      target.add(std::move(one));
    }
  }
  into.add(std::move(next));
  return {id, opened, false};
}

std::vector<raft_outbox::message> raft_outbox::take(lane_id from) {
  auto& source = lanes_[from];
  std::vector<message> batch;
  for (std::size_t bytes = 0; !source.waiting.empty(); source.waiting.pop_front()) {
    const auto size = source.waiting.front().text.size();
    bytes += size;
    if (!batch.empty() && bytes > raft_chunk_bytes) break;
    source.bytes -= size;
    batch.push_back(std::move(source.waiting.front()));
  }
  if (batch.empty()) lanes_.erase(from);
  return batch;
}

std::size_t raft_outbox::clear(lane_id from) {
  const auto found = lanes_.find(from);
  return found == lanes_.end() ? 0 : std::exchange(found->second, lane()).waiting.size();
}

}  // namespace waggle
