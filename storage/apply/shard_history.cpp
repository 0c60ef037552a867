#include "storage/apply/shard_history.hpp"

#include <algorithm>
#include <limits>

#include "storage/apply/records.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {
namespace {
/// Stands for the version of a shard that kept no history.
constexpr std::uint64_t unrecoverable_version = std::numeric_limits<std::uint64_t>::max();
// All replicas must count and trim alike, so these numbers never change.
constexpr std::size_t trimmed_points_max = 10'000;
/// Even an empty retired shard takes upkeep. This charge lets the size limit bound their number.
constexpr std::uint64_t retired_shard_charge = 128U << 10;

seq_no recoverable_version(const shard_account& account) {
  return account.is_recoverable() ? account.counters.last_seq : seq_no(unrecoverable_version);
}

std::string history_floor_key(const tenant_id& owner, collection_id collection, shard_id shard) {
  return tenant_keyspace::of_verified_owner(owner).range(collection, shard, 'Q').first;
}

/// The version that the first change after `position` replaced; none if there was no such change.
result<std::optional<seq_no>> replaced_version(const write_overlay& store, const tenant_id& owner, collection_id shard,
                                               std::uint64_t position) {
  std::optional<seq_no> version;
  const auto take = [&version](std::string_view, std::string_view value) {
    version = seq_no(tenant_keyspace::read_be64(value));
    return false;
  };
  const auto begin = history_keys(owner).seq(shard, {}, position + 1);
  const auto end = tenant_keyspace::of_verified_owner(owner).range(shard, {}, 'Q').second;
  if (const auto scanned = store.scan_while(kv_family::points, begin, end, take); !scanned) return scanned.error();
  return version;
}

/// Returns the new floor, which is below `floor` if more is left.
result<seq_no> trim_shard_history(write_overlay& store, const tenant_id& annex, collection_id shard, seq_no since,
                                  seq_no floor) {
  const history_keys keys(annex);
  std::vector<std::string> obsolete;
  result<seq_no> reached = floor;
  const auto collect = [&](std::string_view key, std::string_view value) {
    const auto change = decode_change(value);
    if (!change) {
      reached = change.error();
      return false;
    }
    obsolete.emplace_back(key);
    for (const auto& part : change->parts)
      for (const auto& old : part.points) obsolete.push_back(keys.point(shard, {}, old.id, old.until));
    if (obsolete.size() < trimmed_points_max) return true;
    reached = seq_no(tenant_keyspace::read_be64(tenant_keyspace::rest(key)));
    return false;
  };
  const auto scanned = store.scan_while(kv_family::points, keys.seq(shard, {}, since.value + 1),
                                        keys.seq(shard, {}, floor.value + 1), collect);
  if (!scanned) return scanned.error();
  for (auto& key : obsolete) store.erase(kv_family::points, std::move(key));
  return reached;
}
}  // namespace

void keep_shard_report(history_writer& history, const spread_state& state, shard_id shard,
                       const shard_account& report) {
  const auto& before = state.shards[shard.value].told;
  if (!history.on() || (!before.keeps_history && !report.keeps_history)) return;
  const auto added = report.history_bytes - std::min(report.history_bytes, before.history_bytes);
  const auto version = recoverable_version(before);
  if (added == 0 && version == recoverable_version(report) && before.counters.bytes == report.counters.bytes) return;
  history.keep_seq(collection_id(state.first.value + shard.value), {}, version);
  history.charge(added);
}

void keep_retired_shards(history_writer& history, const spread_state& state) {
  if (!history.on() || std::ranges::none_of(state.shards, [](const auto& one) { return one.told.keeps_history; }))
    return;
  for (std::size_t s = 0; s < state.shards.size(); ++s) {
    history.keep_seq(collection_id(state.first.value + s), {}, recoverable_version(state.shards[s].told));
    history.charge(retired_shard_charge);
  }
}

result<bool> shards_keep_history(const write_overlay& store, const tenant_id& owner) {
  const auto states = spread_states_of(store, owner);
  if (!states) return states.error();
  for (const auto& state : *states)
    for (const auto& shard : state.shards)
      if (state.now == spread_state::phase::serving && !shard.told.is_recoverable()) return false;
  return true;
}

result<std::vector<seq_no>> shard_versions_at(const write_overlay& store, const tenant_id& owner,
                                              const spread_state& state, std::uint64_t position) {
  std::vector<seq_no> versions;
  for (std::size_t s = 0; s < state.shards.size(); ++s) {
    const auto replaced = replaced_version(store, owner, collection_id(state.first.value + s), position);
    if (!replaced) return replaced.error();
    versions.push_back(replaced->value_or(recoverable_version(state.shards[s].told)));
    const bool retired_before = !*replaced && state.now != spread_state::phase::serving;
    if (retired_before || versions.back().value == unrecoverable_version) return std::vector<seq_no>();
  }
  return versions;
}

result<bool> history_needs(const write_overlay& store, const tenant_id& owner, const spread_state& state,
                           const kept_history& kept) {
  if (kept.window_ms == 0) return false;
  const auto replaced = replaced_version(store, owner, state.first, kept.since);
  if (!replaced) return replaced.error();
  return replaced->has_value();
}

result<bool> shards_reach(const collection_store& store, const collection_record& of,
                          const std::vector<seq_no>& versions) {
  const auto keys = tenant_keyspace::of_verified_owner(of.owner);
  for (std::uint32_t s = 0; s < versions.size(); ++s) {
    const auto floor = store.get(history_floor_key(of.owner, of.id, shard_id(s)));
    if (!floor) return floor.error();
    if (!*floor || tenant_keyspace::read_be64(**floor) > versions[s].value) return false;
    // After `wagglectl recover`, a shard may lack what it once reported. An archived one has no counters.
    const auto stored = store.get(keys.counters(of.id, shard_id(s)));
    if (!stored) return stored.error();
    if (!*stored) continue;
    const auto counters = decode_counters(**stored);
    if (!counters) return counters.error();
    if (counters->last_seq < versions[s]) return false;
  }
  return true;
}

std::uint64_t index_shard_change(write_overlay& store, const tenant_id& annex, const past_change& change) {
  if (change.parts.empty() || change.parts.front().points.empty()) return 0;
  const auto& part = change.parts.front();
  auto key = history_keys(annex).seq(part.collection, {}, part.points.back().until.value);
  const auto bytes = change.bytes + key.size();
  store.put(kv_family::points, std::move(key), encode_change(change));
  return bytes;
}

result<void> retain_shard_history(write_overlay& store, const tenant_id& annex, collection_id shard, seq_no present,
                                  seq_no floor, shard_account& account) {
  if (!account.keeps_history) {
    account.keeps_history = true;
    account.history_floor = present;
  } else if (floor > account.history_floor) {
    const auto reached = trim_shard_history(store, annex, shard, account.history_floor, floor);
    if (!reached) return reached.error();
    account.history_floor = *reached;
  }
  store.put(kv_family::points, history_floor_key(annex, shard, {}), tenant_keyspace::be64(account.history_floor.value));
  return {};
}

void release_shard_history(write_overlay& store, const tenant_id& annex, collection_id shard, shard_account& account) {
  for (const char records : {'O', 'Q'}) {
    const auto [begin, end] = tenant_keyspace::of_verified_owner(annex).range(shard, {}, records);
    store.erase_range(kv_family::points, begin, end);
  }
  account.keeps_history = false;
}

}  // namespace waggle
