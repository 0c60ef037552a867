// The state machine's part in collections that are spread over groups (ADR 0046). A home counts what shards have told it, and what it has promised them:
//
//   held at home + Σ max(what a shard has told, its lease) ≤ the tenant's limit;   a shard grows up to its lease, and no further
#include <algorithm>

#include "base/limits.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/annex.hpp"
#include "storage/apply/embedding_usage.hpp"
#include "storage/apply/runner.hpp"
#include "storage/apply/shard_history.hpp"
#include "storage/apply/snapshot_handover.hpp"

namespace waggle {
namespace {
using kv_family::meta;
using kind = spread_step::kind;
using phase = spread_state::phase;

/// What came and went between two counts, given what has ever come at each. After `wagglectl recover` a shard may have gone back.
void add_difference(std::uint64_t held_before, std::uint64_t held, std::uint64_t ever_before, std::uint64_t ever, std::uint64_t& came, std::uint64_t& went) {
  const auto more = std::max(ever - std::min(ever, ever_before), held - std::min(held, held_before));
  came += more;
  went += held_before + more - held;
}

/// Of what is left under a limit: so much that shards ask seldom, so little that others seldom have to ask it back.
std::uint64_t share_of(const std::optional<std::uint64_t>& limit, std::uint64_t taken, std::size_t shards, std::uint64_t most) {
  return limit && *limit > taken ? std::min<std::uint64_t>((*limit - taken) / (4 * shards), most) : 0;
}

result<shard_fence> stored_fence(const write_overlay& store, const std::string& key) {
  const auto bytes = store.get(meta, key);
  if (!bytes) return bytes.error();
  return *bytes ? decode_shard_fence(**bytes) : result<shard_fence>(shard_fence{});
}

holding leased_by(const spread_state& state) {
  holding all;
  for (const auto& shard : state.shards) all = all + shard.leased();
  return all;
}
}  // namespace

result<void> state_machine::runner::operator()(const spread_op& op) {
  const auto step = decode_step(op);
  const bool fences = step && (step->what == kind::fence || step->what == kind::unfence);
  const bool of_annex = fences || (step && (step->what == kind::found || step->what == kind::drop || step->what >= kind::retain));
  if (!step || of_annex != is_annex(entry_.owner)) return refuse(ec::bad_request, "The resharding step is malformed, or was sent to the wrong replication group");
  if (step->what == kind::found) return found_shard(*step);
  if (step->what == kind::drop) return drop_shard(step->which);
  if (fences) return fence_shard(*step);
  if (of_annex) return change_shard_history(*step);
  if (step->what == kind::begin || step->what == kind::reshard) return begin_spreading(*step);
  auto found = find_spread_state(tx_.overlay, entry_.owner, step->which);
  if (!found) return found.error();
  if (!*found) return refuse(ec::collection_not_found);
  auto& state = **found;
  const auto needed = step->what == kind::finish || step->what == kind::retire ? phase::filling : step->what == kind::forget ? phase::retired : phase::serving;
  if (state.now == phase::retired && step->what == kind::settle && !entry_.request.is_nil()) {
    // A deposed leader's write, which the cutover has counted. A refusal must not become the request's remembered outcome.
    const auto record = machine_.find_collection(tx_, entry_.owner, state.collection);
    if (!record) return record.error();
    if (*record && (*record)->spread && (*record)->spread->first > state.first) return refuse(ec::not_ready);
  }
  if (state.now != needed) return refuse(state.now == phase::retired ? ec::collection_not_found : ec::conflict);
  if (std::ranges::any_of(step->lines, [&](const auto& line) { return line.shard.value >= state.shards.size(); })) return refuse(ec::bad_request);
  if (step->what == kind::forget) {
    const auto all = spread_states_of(tx_.overlay, entry_.owner);
    if (!all) return all.error();
    if (!state.answers_retries(*all, tenant_->now.position, entry_.retention, entry_.time_ms)) {
      tx_.overlay.erase(meta, keys_.spread_record(state.first));
      return {};
    }
    state.is_dropped = true;
  }
  if (step->what == kind::retire) state.now = phase::retired;
  if (step->what == kind::sweep) sweep_home(state);
  if (step->what == kind::settle) {
    const auto record = machine_.find_collection(tx_, entry_.owner, state.collection);
    if (!record) return record.error();
    // The shards of a deleted collection go on expiring points. They get no room, and only a restore bills what they hold.
    if (!*record && std::ranges::any_of(step->lines, [](const auto& line) { return line.wants != holding{}; })) return refuse(ec::collection_not_found);
    settle_shards(*step, state);
    if (!*record) out_.inserted = out_.deleted = out_.bytes_added = out_.bytes_freed = 0;
  }
  if (step->what == kind::finish)
    if (auto done = finish_spreading(*step, state); !done) return done;
  tx_.overlay.put(meta, keys_.spread_record(state.first), encode_spread_state(state));
  return {};
}

// ---- at home ------------------------------------------------------------------------------------------------------------

result<void> state_machine::runner::begin_spreading(const spread_step& step) {
  const auto record = machine_.find_collection(tx_, entry_.owner, step.which);
  if (!record) return record.error();
  if (!*record || (*record)->aside()) return refuse(ec::collection_not_found);
  if ((*record)->offloaded()) return refuse_as_offloaded();
  const bool fits = step.groups.size() >= (*record)->config.shard_count && std::ranges::all_of(step.groups, [](group_id g) { return g.value < 64; });
  const auto& source = (*record)->spread;
  if (source.has_value() != (step.what == kind::reshard) || !fits || (source && source->first.value != step.seq)) return refuse(ec::conflict);
  spread_state state{step.which, collection_id(tenant_->last_collection.value + 1), phase::filling, entry_.time_ms, 0, {}};
  if (source) {
    const auto all = spread_states_of(tx_.overlay, entry_.owner);
    if (!all) return all.error();
    for (const auto& other : *all) {
      // Lifting this attempt's fence would lift the other's, too.
      if (other.collection == step.which && other.now == phase::filling) return refuse(ec::conflict);
      if (other.first != source->first) continue;
      state.shards_before = other.shards_before;
      state.replaces = other.first;
    }
  }
  for (const auto group : step.groups) {
    state.shards.push_back({group, {}, {}});
    tenant_->annexes |= std::uint64_t{1} << group.value;
  }
  tenant_->last_collection.value += step.groups.size();
  tx_.overlay.put(meta, keys_.spread_record(state.first), encode_spread_state(state));
  out_.items.push_back({ec::ok, seq_no(state.first.value), true});
  return {};
}

result<void> state_machine::runner::finish_spreading(const spread_step& step, spread_state& state) {
  const auto found = machine_.find_collection(tx_, entry_.owner, state.collection);
  if (!found) return found.error();
  if (!*found) return refuse(ec::collection_not_found);
  auto record = **found;
  const bool recoverable = past_.extended && std::ranges::all_of(step.lines, [](const auto& line) { return line.told.is_recoverable(); });
  if (record.spread.has_value() != (state.shards_before != 0) || (past_.window_ms != 0 && !recoverable) || step.lines.size() != state.shards.size()) return refuse(ec::conflict);
  bool has_snapshots = false;
  const auto [begin, end] = keys_.range(record.id, shard_id{}, 'z');
  if (auto scanned = tx_.overlay.scan(meta, begin, end, [&](auto, auto) { has_snapshots = true; }); !scanned) return scanned;
  std::uint64_t last_seqs = 0;
  holding before, after;
  if (!step.snapshots.empty()) {
    const auto copied = hand_over_snapshots(tx_.overlay, keys_, record, step.snapshots);
    if (!copied) return copied.error();
    has_snapshots = !*copied;
    before.bytes = copied->value_or(0);
  }
  for (std::uint32_t s = 0; s < record.config.shard_count; ++s) {
    const auto counters = tx_.counters(record, shard_id(s));
    if (!counters) return counters.error();
    last_seqs += counters->last_seq.value;
    before = before + holding{counters->points, counters->bytes};
    tx_.overlay.erase(kv_family::points, keys_.manifest(record.id, shard_id(s)));
  }
  for (const auto& line : step.lines) after = after + line.told.held();
  if (has_snapshots || record.task || last_seqs != step.seq || after.beyond(before) != holding{}) return refuse(ec::conflict, "The collection was written to during the operation; retry");
  // What is missing has ended.
  out_.deleted = before.points - after.points;
  out_.bytes_freed = before.bytes - after.bytes;
  for (const auto& line : step.lines) mirror(state, line.shard, line.told);
  state.now = phase::serving;
  state.since_ms = record.updated_ms = entry_.time_ms;
  state.has_old_points = true;
  if (record.spread) {
    if (auto retired = retire_shards(*record.spread); !retired) return retired;
    auto old = find_spread_state(tx_.overlay, entry_.owner, record.spread->first);
    if (!old) return old.error();
    if (!*old) return refuse(ec::conflict);
    // The position advances no faster than the log.
    (*old)->kept_until = tenant_->now.position + limits::dedup_window_entries;
    tx_.overlay.put(meta, keys_.spread_record((*old)->first), encode_spread_state(**old));
  } else {
    state.shards_before = record.config.shard_count;
  }
  record.config.shard_count = static_cast<std::uint32_t>(state.shards.size());
  record.spread = {state.first, {}, record.spread ? record.spread->revision : 0};
  for (const auto& shard : state.shards) record.spread->groups.push_back(shard.group);
  put_collection(std::move(record));
  return {};
}

/// Whoever counts what a collection holds finds it where it is for any other.
void state_machine::runner::mirror(spread_state& state, shard_id shard, const shard_account& told) {
  state.shards[shard.value].told = told;
  tx_.forget({entry_.owner, state.collection, shard});
  tx_.overlay.put(kv_family::points, keys_.counters(state.collection, shard), encode_counters(told.counters));
  if (told.bytes > told.counters.bytes)
    tx_.overlay.put(meta, keys_.snapshot_record(state.collection, shard, ""), encode_snapshot({"", 0, 0, told.bytes - told.counters.bytes}));
  else
    tx_.overlay.erase(meta, keys_.snapshot_record(state.collection, shard, ""));
}

void state_machine::runner::settle_shards(const spread_step& step, spread_state& state) {
  const auto others = tenant_->leased.beyond(leased_by(state));
  holding wanted, missing;
  for (const auto& [id, told, wants] : step.lines) {
    auto& shard = state.shards[id.value];
    if (const auto before = shard.told; told.position > before.position) {
      add_difference(before.counters.points, told.counters.points, before.points_inserted, told.points_inserted, out_.inserted, out_.deleted);
      add_difference(before.bytes, told.bytes, before.bytes_added, told.bytes_added, out_.bytes_added, out_.bytes_freed);
      told_models_.embedded_texts += told.embedded_texts - std::min(told.embedded_texts, before.embedded_texts);
      told_models_.embedded_bytes += told.embedded_bytes - std::min(told.embedded_bytes, before.embedded_bytes);
      keep_shard_report(tx_.history, state, id, told);
      mirror(state, id, told);
    }
    if (shard.told.void_upto >= shard.lease.number) shard.lease = {shard.told.void_upto, false, {}};
    wanted = wanted + wants;
    missing = missing + wants.beyond(shard.leased());
  }
  is_told_ = true;
  tenant_->leased = others + leased_by(state);
  const holding held{tenant_->now.points + out_.inserted - out_.deleted, tenant_->now.bytes + out_.bytes_added - out_.bytes_freed};
  if (!may_grow(held, wanted, missing)) return;
  std::uint64_t points_ahead = limits::seal_rows * 2;
  if (const auto& most = entry_.limits.collection_points) {
    std::uint64_t own = 0;
    for (const auto& shard : state.shards) own += shard.told.held().points;
    const auto promised = own + leased_by(state).points + missing.points;
    const bool exceeds = wanted.points > 0 && own + wanted.points > *most;
    if (exceeds || (missing.points > 0 && promised > *most)) {
      refuse_growth(quota_type::vector_count, *most, own, wanted.points, wanted.bytes);
      out_.quota->leased = !exceeds;
      return;
    }
    points_ahead = share_of(most, promised, state.shards.size(), points_ahead);
  }
  const auto taken = held + tenant_->leased + missing;
  const holding ahead{share_of(entry_.limits.points, taken.points, state.shards.size(), points_ahead),
                      share_of(entry_.limits.bytes, taken.bytes, state.shards.size(), std::uint64_t{64} << 20)};
  for (const auto& line : step.lines) {
    auto& shard = state.shards[line.shard.value];
    const auto lacks = line.wants.beyond(shard.leased());
    if (lacks == holding{}) continue;
    const auto ceiling = shard.told.held() + shard.leased() + lacks + ahead.beyond(shard.leased());
    shard.lease = {shard.lease.number + !shard.lease.open, true, ceiling};
  }
  tenant_->leased = others + leased_by(state);
  if (step.outcome.empty()) return;
  if (auto known = decode_outcome(step.outcome)) tx_.remember_instead = std::move(known->outcome);
}

void state_machine::runner::sweep_home(spread_state& state) {
  const bool for_history = state.has_old_points && tx_.history.on() && past_.extended;
  if (for_history) tx_.history.keep_vacated(state.collection);
  for (std::uint32_t s = 0; state.has_old_points && s < state.shards_before; ++s) {
    const auto kind_range = [&](char of) { return keys_.range(state.collection, shard_id(s), of); };
    tx_.overlay.erase_range(kv_family::points, kind_range('A').first, kind_range('N').first);
    tx_.overlay.erase_range(kv_family::points, kind_range(for_history ? 'Q' : 'N').second, kind_range('Z').second);
  }
  state.has_old_points = false;
}

result<void> state_machine::runner::close_leases(const spread_place& of) {
  auto found = find_spread_state(tx_.overlay, entry_.owner, of.first);
  if (!found || !*found) return found ? result<void>() : found.error();
  auto& state = **found;
  tenant_->leased = tenant_->leased.beyond(leased_by(state));
  for (auto& shard : state.shards) shard.lease.open = false;
  tx_.overlay.put(meta, keys_.spread_record(state.first), encode_spread_state(state));
  return {};
}

result<void> state_machine::runner::retire_shards(const spread_place& of) {
  if (auto closed = close_leases(of); !closed) return closed;
  auto found = find_spread_state(tx_.overlay, entry_.owner, of.first);
  if (!found || !*found) return found ? result<void>() : found.error();
  auto& state = **found;
  keep_retired_shards(tx_.history, state);
  state.now = phase::retired;
  tx_.overlay.put(meta, keys_.spread_record(state.first), encode_spread_state(state));
  return {};
}

// ---- in an annex --------------------------------------------------------------------------------------------------------

result<std::optional<shard_account>> state_machine::runner::account_of_shard(collection_id id) {
  const auto bytes = tx_.overlay.get(meta, keys_.shard_account(id));
  if (!bytes || !*bytes) return bytes ? result<std::optional<shard_account>>() : bytes.error();
  const auto account = decode_shard_account(**bytes);
  if (!account) return account.error();
  return std::optional(*account);
}

result<void> state_machine::runner::found_shard(const spread_step& step) {
  const auto there = account_of_shard(step.which);
  if (!there) return there.error();
  if (*there) return (*there)->founded_ms == step.founded_ms ? result<void>() : refuse(ec::conflict);
  // Who comes late brings back nothing that was dropped.
  if (step.which <= tenant_->last_collection) return refuse(ec::conflict);
  collection_record record{entry_.owner, step.which, step.config, entry_.time_ms, entry_.time_ms, {}};
  record.config.name = to_string(step.which);
  record.config.shard_count = 1;
  shard_account account;
  account.position = 1;
  account.counters.last_seq = seq_no(step.seq);
  account.founded_ms = step.founded_ms;
  ++tenant_->now.collections;
  tx_.overlay.put(meta, keys_.name_record(record.config.name), tenant_keyspace::be64(record.id.value));
  tx_.overlay.put(meta, keys_.shard_account(record.id), encode_shard_account(account));
  tx_.overlay.put(kv_family::points, keys_.counters(record.id, shard_id{}), encode_counters(account.counters));
  put_collection(std::move(record));
  return {};
}

result<void> state_machine::runner::fence_shard(const spread_step& step) {
  const shard_fence wanted{step.seq, step.what == kind::unfence};
  const auto there = account_of_shard(step.which);
  if (!there) return there.error();
  if (!*there) return wanted.lifted ? result<void>() : refuse(ec::collection_not_found);
  bool has_snapshots = false;
  const auto [begin, end] = keys_.range(step.which, shard_id{}, 'z');
  if (auto scanned = tx_.overlay.scan(meta, begin, end, [&](auto, auto) { has_snapshots = true; }); !scanned) return scanned;
  if (has_snapshots && !wanted.lifted && step.snapshots.empty()) return refuse(ec::conflict, "The collection has snapshots; delete them to let it be resharded");
  const auto running = find_snapshot_progress(tx_.overlay, keys_, step.which);
  if (!running) return running.error();
  if (*running && !wanted.lifted) return refuse(ec::conflict, failure_reason::snapshot_task_running);
  const auto held = stored_fence(tx_.overlay, keys_.shard_fence(step.which));
  if (!held) return held.error();
  if (*held < wanted) tx_.overlay.put(meta, keys_.shard_fence(step.which), encode_shard_fence(wanted));
  return {};
}

result<void> state_machine::runner::drop_shard(collection_id id) {
  const auto account = account_of_shard(id);
  if (!account) return account.error();
  tx_.overlay.erase(meta, keys_.shard_fence(id));
  tenant_->last_collection = std::max(tenant_->last_collection, id);
  ++tenant_->now.position;  // so that this is written
  tenant_->in_current_format = entry_.in_current_format;
  tx_.overlay.erase(meta, keys_.shard_account(id));
  const auto record = machine_.find_collection(tx_, entry_.owner, id);
  if (!record) return record.error();
  if (*account && !*record) {  // it was archived
    const auto [begin, end] = keys_.collection_range(id);
    tx_.overlay.erase_range(kv_family::points, begin, end);
  }
  return *record ? drop_collection(**record) : result<void>();
}

result<void> state_machine::runner::operator()(const shard_terms_op& op) {
  auto terms = decode_terms(op);
  const auto account = account_of_shard(collection_->id);
  if (!account) return account.error();
  if (!terms || !*account) return refuse(ec::bad_request, "The shard's quota lease is malformed, or the shard has no usage account");
  terms_ = std::move(*terms);
  const bool first_notes = terms_.notes && terms_.revision == 0 && (*account)->revision == 0;
  if (terms_.revision <= (*account)->revision && !first_notes) return {};
  collection_record record = *collection_;
  if (first_notes) {  // the other settings came when the shard was founded
    record.notes = *terms_.notes;
    change_collection(std::move(record));
    return {};
  }
  record.config.hnsw = terms_.hnsw;
  record.config.quantization = terms_.quantization;
  record.ttl_seconds = terms_.ttl_seconds;
  if (terms_.notes) record.notes = *terms_.notes;
  if (terms_.vectors) record.config.vectors = *terms_.vectors;
  if (record.ttl_seconds != 0) tenant_->expires = true;
  change_collection(std::move(record));
  return {};
}

/// The refusal says by how much it would have grown.
result<void> state_machine::runner::count_for_shard() {
  auto found = account_of_shard(collection_->id);
  if (!found) return found.error();
  if (!*found) return refuse(ec::collection_not_found);
  const auto fence = stored_fence(tx_.overlay, keys_.shard_fence(collection_->id));
  if (!fence) return fence.error();
  // Terms alone change no point, and a lease must remain revocable.
  const auto only_terms = [](const shard_ops& part) { return part.ops.size() == 1 && std::holds_alternative<shard_terms_op>(part.ops.front()); };
  if (!fence->lifted && !std::ranges::all_of(entry_.parts, only_terms)) return refuse(ec::not_ready, "The collection is being resharded; retry");
  auto& account = **found;
  const auto before = account.held();
  const auto counters = tx_.counters(*collection_, shard_id{});
  if (!counters) return counters.error();
  ++account.position;
  account.counters = *counters;
  end_shard_history(account);
  account.bytes += out_.bytes_added - out_.bytes_freed;
  account.points_inserted += out_.inserted;
  account.bytes_added += out_.bytes_added;
  const auto embedded = embedding_usage(without_failed(entry_.embedded, out_));
  account.embedded_texts += embedded.embedded_texts;
  account.embedded_bytes += embedded.embedded_bytes;
  account.revision = std::max(account.revision, terms_.revision);
  account.void_upto = std::max(account.void_upto, terms_.void_upto);
  const auto now = account.held(), grown = now.beyond(before);
  const auto is_over = [&](const std::optional<std::uint64_t>& most, std::uint64_t held, std::uint64_t by) {
    return most && by > 0 && (terms_.lease <= account.void_upto || held > *most);
  };
  if (is_over(terms_.points_max, now.points, grown.points) || is_over(terms_.bytes_max, now.bytes, grown.bytes))
    refuse_growth(quota_type::vector_count, 0, before.points, grown.points, grown.bytes);
  else
    tx_.overlay.put(meta, keys_.shard_account(collection_->id), encode_shard_account(account));
  return {};
}

}  // namespace waggle
