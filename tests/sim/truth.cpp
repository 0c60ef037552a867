#include "truth.hpp"

#include <algorithm>

namespace waggle::sim {
namespace {
std::string shown(const std::optional<std::string>& value) { return value ? "'" + *value + "'" : "nothing"; }
}  // namespace

void truth::learn(const tenant_id& who, std::uint64_t number, change what) {
  auto& its = tenants_[who];
  if (what.value && !what.value->starts_with(to_string(who)))
    throw violation("tenant " + to_string(who) + " holds another one's value " + *what.value);
  if (const auto told = its.awaited.find(number); told != its.awaited.end() && !(told->second == what))
    throw violation("another change took the place of an acknowledged write of '" + what.id + "'");
  const auto [known, fresh] = its.changes.emplace(number, what);
  if (!fresh) {
    if (!(known->second == what)) throw violation("members disagree about change " + std::to_string(number) + " of '" + what.id + "'");
    return;
  }
  const auto interrupts = [&](const change& first, const change& next) {
    return first.value && first.value->ends_with(more_follows) && !next.value.value_or("").starts_with(first.value->substr(0, first.value->rfind('.') + 1));
  };
  const auto before = its.changes.find(number - 1), behind = its.changes.find(number + 1);
  if ((before != its.changes.end() && interrupts(before->second, what)) || (behind != its.changes.end() && interrupts(what, behind->second)))
    throw violation("a write was interrupted at change " + std::to_string(number));
  if (what.value && !its.values.insert(*what.value).second) throw violation("one write happened twice: " + *what.value);
  its.by_id[what.id].emplace(number, what.value);
}

void truth::applied(const shard_delta& delta, shown_shard& at) {
  std::map<std::uint64_t, change> in_order;
  for (const auto& row : delta.rows) {
    in_order.emplace(row.seq.value, change{row.data.id.str(), row.data.payload});
    at.ids[row.seq.value] = row.data.id.str();
  }
  for (const auto& gone : delta.tombstones) {
    const auto id = at.ids.find(gone.victim.value);
    if (id == at.ids.end()) throw violation("a change was undone that this member never had: " + std::to_string(gone.victim.value));
    in_order.emplace(gone.at.value, change{id->second, std::nullopt});  // unless it wrote the point anew
    at.ids.erase(id);
  }
  for (auto& [number, what] : in_order) {
    if (what.value)
      at.values[what.id] = *what.value;
    else
      at.values.erase(what.id);
    learn(delta.key.owner, number, std::move(what));
  }
  if (delta.counters.last_seq.value < at.at) throw violation("a member's state went back");
  at.at = delta.counters.last_seq.value;
}

void truth::loaded(const tenant_id& who, std::uint64_t number, const std::string& id, const std::optional<std::string>& value) {
  learn(who, number, {id, value});
}

void truth::saw(history& of, std::uint64_t number) {
  if (of.seen.empty() || of.seen.back().second < number) of.seen.emplace_back(time_.now_us(), number);
}

std::uint64_t truth::seen_by(const tenant_id& who) const {
  const auto it = tenants_.find(who);
  return it == tenants_.end() || it->second.seen.empty() ? 0 : it->second.seen.back().second;
}

std::uint64_t truth::seen_by(const tenant_id& who, std::int64_t at_us) const {
  const auto it = tenants_.find(who);
  if (it == tenants_.end()) return 0;
  const auto& seen = it->second.seen;
  const auto later = std::upper_bound(seen.begin(), seen.end(), at_us, [](auto at, const auto& s) { return at < s.first; });
  return later == seen.begin() ? 0 : std::prev(later)->second;
}

void truth::acknowledged(const tenant_id& who, std::uint64_t asked_at, std::uint64_t number, const std::string& id,
                         const std::optional<std::string>& value) {
  auto& its = tenants_[who];
  const auto known = its.changes.find(number);
  // Its member may have taken over a copy of the state meanwhile, in which a later change stands at that point.
  if (known == its.changes.end() && !its.changes.empty() && number < its.changes.rbegin()->first)
    its.awaited.emplace(number, change{id, value});
  else if (known == its.changes.end() || !(known->second == change{id, value}))
    throw violation("an acknowledged write of " + shown(value) + " to '" + id + "' is not in the log: change " + std::to_string(number) +
                    (known == its.changes.end() ? " is unknown" : " wrote " + shown(known->second.value) + " to '" + known->second.id + "'"));
  if (number <= asked_at) throw violation("a write took its place before what was answered when it was asked for");
  saw(its, number);
}

void truth::read(const tenant_id& who, std::uint64_t least, const shown_shard& from, const std::string& id, bool strong) {
  if (from.at < least)
    throw violation(std::string(strong ? "a read" : "a read of older data") + " shows change " + std::to_string(from.at) + ", but " + std::to_string(least) + " was answered before it was asked for");
  auto& its = tenants_[who];
  if (const auto last = its.changes.find(from.at); last != its.changes.end() && last->second.value.value_or("").ends_with(more_follows))
    throw violation("a read shows a part of a write, up to change " + std::to_string(from.at));
  std::optional<std::string> want;
  if (const auto changes = its.by_id.find(id); changes != its.by_id.end())
    if (const auto later = changes->second.upper_bound(from.at); later != changes->second.begin()) want = std::prev(later)->second;
  const auto got = from.values.find(id);
  const auto have = got == from.values.end() ? std::optional<std::string>() : std::optional(got->second);
  if (have != want) throw violation("'" + id + "' shows " + shown(have) + " and should show " + shown(want));
  if (strong) saw(its, from.at);
}

void truth::compare_final(const tenant_id& who, const shown_shard& at) const {
  const auto it = tenants_.find(who);
  if (it == tenants_.end()) return;
  std::map<std::string, std::string> want;
  for (const auto& [id, changes] : it->second.by_id)
    if (const auto& last = changes.rbegin()->second) want.emplace(id, *last);
  if (at.values != want) throw violation("a member does not show in the end what the log says");
  if (at.at < seen_by(who)) throw violation("acknowledged writes are lost");
  for (const auto& value : it->second.promised)
    if (!it->second.values.contains(value)) throw violation("an acknowledged write is not in the log: " + value);
}

std::optional<std::pair<std::uint64_t, std::uint64_t>> truth::made_and_deleted(const tenant_id& who) const {
  std::uint64_t made = 0, deleted = 0;
  const auto it = tenants_.find(who);
  if (it == tenants_.end() || it->second.changes.size() != it->second.changes.rbegin()->first) return std::nullopt;
  for (const auto& [id, changes] : it->second.by_id) {
    bool there = false;
    for (const auto& [number, value] : changes) {
      made += value && !there;
      deleted += !value;
      there = value.has_value();
    }
  }
  return std::pair(made, deleted);
}

std::uint64_t truth::changes() const {
  std::uint64_t n = 0;
  for (const auto& [who, its] : tenants_) n += its.changes.size();
  return n;
}

}  // namespace waggle::sim
