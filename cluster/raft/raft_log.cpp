#include "cluster/raft/raft_log.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "cluster/raft/member_codec.hpp"

namespace waggle {
namespace {
failure log_is_corrupt(const std::string& detail) {
  failure corrupt(ec::corrupt_data);
  corrupt.log_text = "raft log: " + detail;
  return corrupt;
}
}  // namespace

result<void> check_log(const raft_loaded_state& state) {
  std::uint64_t term = 0;
  auto index = state.first_index;
  for (const auto& entry : state.entries) {
    if (entry.term == 0 || entry.term < term || entry.term > state.hard.term)
      return log_is_corrupt("entry " + std::to_string(index) + " has term " + std::to_string(entry.term));
    term = entry.term;
    ++index;
  }
  if (!state.snapshot) {
    if (state.first_index != 1) return log_is_corrupt("entry 1 is missing");
    if (!state.entries.empty() && state.entries[0].type != raft_record_type::change)
      return log_is_corrupt("entry 1 is no configuration");
    return {};
  }
  const auto& snapshot = *state.snapshot;
  if (snapshot.index == 0 || snapshot.term == 0 || snapshot.first_index != state.first_index ||
      snapshot.state_index > snapshot.index || state.first_index == 0 || state.first_index > snapshot.index + 1 ||
      snapshot.members.empty())
    return log_is_corrupt("the snapshot descriptor contradicts itself");
  if (index <= snapshot.index) return log_is_corrupt("entry " + std::to_string(index) + " is missing");
  if (state.first_index <= snapshot.index && state.entries[snapshot.index - state.first_index].term != snapshot.term)
    return log_is_corrupt("entry " + std::to_string(snapshot.index) + " contradicts the snapshot");
  return {};
}

void raft_log::load(raft_loaded_state state) {
  window_.reset(state.first_index);
  if (state.snapshot) {
    // Release 0.1.0 could name a configuration after the snapshot's end.
    const auto index = std::min(state.snapshot->members_index, state.snapshot->index);
    configurations_[index] = {index, std::move(state.snapshot->members)};
  }
  for (auto& entry : state.entries) push(std::move(entry));
}

void raft_log::push(raft_record entry) {
  window_.push(entry.term, entry.data.size());
  if (entry.type == raft_record_type::change)
    configurations_[last_index()] = {last_index(), decode_members(entry.data)};
  entries_.push_back(std::move(entry));
}

void raft_log::truncate_from(std::uint64_t index) {
  entries_.resize(index - first_index());
  window_.truncate_from(index);
  configurations_.erase(configurations_.lower_bound(index), configurations_.end());
}

void raft_log::trim_to(std::uint64_t index) {
  for (auto first = first_index(); first <= index; ++first) entries_.pop_front();
  window_.trim_to(index);
  if (const auto kept = configuration_at(index).index; kept != 0)
    configurations_.erase(configurations_.upper_bound(0), configurations_.find(kept));
}

const raft_log::configuration& raft_log::configuration_at(std::uint64_t index) const {
  return std::prev(configurations_.upper_bound(index))->second;
}

const raft_member* raft_log::member(std::uint64_t id) const {
  const auto& members = newest().members;
  const auto found = std::ranges::find(members, id, &raft_member::id);
  return found == members.end() ? nullptr : &*found;
}

bool raft_log::is_voter(std::uint64_t id) const {
  const auto* found = member(id);
  return found != nullptr && found->role == raft_role::voter;
}

std::vector<std::uint64_t> raft_log::voters() const {
  std::vector<std::uint64_t> ids;
  for (const auto& member : newest().members)
    if (member.role == raft_role::voter) ids.push_back(member.id);
  return ids;
}

}  // namespace waggle
