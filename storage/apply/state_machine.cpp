#include "storage/apply/state_machine.hpp"

#include <algorithm>

#include "base/codec.hpp"
#include "base/limits.hpp"
#include "base/log.hpp"
#include "storage/apply/annex.hpp"
#include "storage/apply/group_keys.hpp"
#include "storage/apply/request_queue.hpp"
#include "storage/apply/runner.hpp"
#include "storage/kv/quarantined_records.hpp"
#include "storage/log/entry_codec.hpp"

namespace waggle {
namespace {
using kv_family::meta;
constexpr std::uint64_t batch_bytes = 64u << 20;

bool is_erasure(const log_entry& entry) {
  return std::any_of(entry.parts.begin(), entry.parts.end(), [](const shard_ops& part) {
    return std::any_of(part.ops.begin(), part.ops.end(), [](const operation& op) { return std::holds_alternative<erase_tenant_op>(op); });
  });
}

/// The commit of a staged write takes a snapshot of the store, and a bounded step keeps no earlier writer waiting.
bool begins_batch(const log_entry& entry) {
  if (entry.parts.size() != 1 || entry.parts.front().ops.empty()) return false;
  const auto& last = entry.parts.front().ops.back();
  const auto* staged = std::get_if<filter_write_op>(&last);
  const auto* task = std::get_if<snapshot_task_op>(&last);
  return (staged && staged->what == filter_write_op::action::commit_changes) || (task && task->step != 0 && !task->sizes.empty());
}

/// It accounts for what has happened already, so it needs no room for its request id.
bool is_accounting(const log_entry& entry) {
  return !entry.parts.empty() && std::ranges::any_of(entry.parts.front().ops, holds_one_of<count_reads_op, spread_op>);
}
}  // namespace

result<std::unique_ptr<state_machine>> state_machine::open(kv_store& kv, group_id group) {
  std::unique_ptr<state_machine> machine(new state_machine(kv, group));
  std::string value;
  auto found = kv.get(meta, group_keys::applied(group), value);
  if (!found) return found.error();
  if (*found) machine->applied_ = machine->shared_applied_ = log_index(tenant_keyspace::read_be64(value));
  if (kv.has_tenant_databases()) {
    found = kv.get(meta, group_keys::durable(group), value);
    if (!found) return found.error();
    machine->applied_ = *found ? log_index(tenant_keyspace::read_be64(value)) : log_index();
  }
  found = kv.get(meta, group_keys::totals(group), value);
  if (!found) return found.error();
  if (*found && value.size() == 16)
    machine->totals_ = {tenant_keyspace::read_be64(value), tenant_keyspace::read_be64(std::string_view(value).substr(8))};
  found = kv.get(meta, group_keys::refused(group), value);
  if (!found) return found.error();
  if (*found) machine->last_refused_ = log_index(tenant_keyspace::read_be64(value));
  auto moved = residences::read(kv, nullptr, group);
  if (!moved) return moved.error();
  machine->residences_ = std::move(*moved);
  return machine;
}

std::size_t state_machine::one_batch(const std::vector<committed_entry>& entries) const {
  constexpr std::size_t erasure_bytes_max = 256;
  if (!kv_.has_tenant_keys()) return entries.size();
  const auto erases = [](const committed_entry& committed) {
    if (committed.bytes.size() > erasure_bytes_max) return false;
    const auto entry = decode_entry(committed.bytes);
    return entry && is_erasure(*entry);
  };
  const auto first = std::find_if(entries.begin(), entries.end(), erases);
  return static_cast<std::size_t>(first - entries.begin()) + (first == entries.end() ? 0 : 1);
}

result<applied_batch> state_machine::apply(const std::vector<committed_entry>& entries) {
  const lost_vectors_as_references carried;
  transaction tx(kv_, accounts_);
  applied_batch done;
  auto last = applied_;
  tx.totals = totals_;
  tx.shared_applied = shared_applied_;
  const bool apart = kv_.has_tenant_databases();
  std::vector<tenant_id> owners;
  std::optional<tenant_id> erased;  // by the last entry
  const auto fail = [&](const failure& f) {
    collections_.clear();  // the cache may hold records of the batch that was not written
    accounts_.clear();
    journal_.forget_all();
    if (tx.residences_before) residences_ = std::move(*tx.residences_before);
    return f;
  };
  for (const auto& committed : entries) {
    if (tx.has_task_step || tx.refused_for_damage || tx.written > batch_bytes) break;
    if (committed.index <= last) {
      owners.emplace_back();
      done.work.emplace_back();
      done.outcomes.push_back(refused_entry(ec::conflict, "Entry was applied before"));
      continue;
    }
    auto entry = decode_entry(committed.bytes);
    if (!entry) return fail(entry.error());
    if (!owners.empty() && begins_batch(*entry)) break;
    owners.push_back(entry->owner);
    erased = kv_.has_tenant_keys() && is_erasure(*entry) ? std::optional(entry->owner) : std::nullopt;
    const auto keys_before = tx.overlay.changed_keys();
    const auto written_before = tx.written;
    auto outcome = apply_despite_damage(tx, committed, *entry);
    if (!outcome) return fail(outcome.error());
    constexpr std::size_t bulk_keys = 512, bulk_bytes = 256 * 1024;
    if (tx.has_task_step || committed.bytes.size() >= bulk_bytes || tx.overlay.changed_keys() >= keys_before + bulk_keys)
      done.bulk_owners.push_back(entry->owner);
    constexpr std::uint64_t key_cost = 1024;
    const auto keys = 1 + tx.overlay.changed_keys() - std::min(keys_before, tx.overlay.changed_keys());
    done.work.emplace_back(entry->owner, committed.bytes.size() + tx.written - written_before + key_cost * keys);
    last = committed.index;
    // What an annex holds is counted at its tenant's home.
    if (!outcome->repeated && outcome->code == ec::ok && !is_annex(entry->owner)) tx.totals.points += outcome->inserted - outcome->deleted;
    done.outcomes.push_back(std::move(*outcome));
  }
  for (auto& [key, writer] : tx.shards) {
    done.may_differ |= writer.has_guessed();
    tx.loans.keep_references(kv_, tx.overlay, key, writer.take_ids_with_same_vectors());
    auto delta = writer.finish();
    done.shards.push_back(std::move(delta));
  }
  done.catalog = std::move(tx.catalog);
  done.records = std::move(tx.records);
  done.accounts.reserve(tx.tenants.size());
  for (auto& [owner, account] : tx.tenants) {
    if (account.now.position == 0) continue;  // did nothing yet
    // Usage that is read is nobody's entry. Its account is group 0's to write.
    if (owner.is_nil() && group_ != group_id{}) continue;
    if (!apart || owner.is_nil() || tx.tenant_places[owner].written)
      tx.overlay.put(meta, tenant_keyspace::of_verified_owner(owner).tenant_record(), encode_tenant(account));
    done.accounts.push_back({owner, std::move(account)});
  }
  if (apart) {
    if (auto written = write_apart(tx, owners, last, done); !written) return fail(written.error());
  } else {
    tx.overlay.put(meta, group_keys::applied(group_), tenant_keyspace::be64(last.value));
    tx.overlay.put(meta, group_keys::totals(group_), group_keys::encode(tx.totals));
    auto batch = tx.overlay.batch();
    journal_.record(tx.overlay, batch, group_, last);
    quarantined_records::mark(batch, tx.quarantined, last);
    if (auto written = kv_.write(batch, kv_sync::no, life_); !written) return fail(written.error());
    keep_accounts(done.accounts, tx.counted_reads);
  }
  release_holds(tx);
  if (!tx.quarantined.empty()) quarantined_records(kv_).note_change();
  if (tx.refused_for_damage) {
    last_refused_ = last;
    // A replay would apply the entry. If this fails, the store takes no later write either.
    if (kv_.sync_tenants()) static_cast<void>(kv_.sync_wal());
  }
  if (erased && done.outcomes.back().code == ec::ok)
    if (const auto gone = kv_.shred(*erased); !gone)
      log_event(log_level::error, "tenants", "the key of an erased tenant can't be destroyed; it is tried again at the next start",
                {{"tenant", to_string(*erased)}, {"why", gone.error().log_text}});
  for (const auto& [owner, account] : done.accounts) {
    if (is_annex(owner)) continue;
    const auto& before = tx.used_before[owner];
    for (const auto& [name, counter] : billed_counters) done.counted.*counter += account.now.total.*counter - before.*counter;
  }
  applied_ = last;
  totals_ = tx.totals;
  return done;
}

void state_machine::keep_accounts(const std::vector<account_change>& written, bool of_readers) {
  constexpr std::size_t kept_max = 16384;
  for (const auto& [owner, account] : written) {
    if (const auto it = accounts_.find(owner); it != accounts_.end()) {
      *it->second = account;
    } else if (of_readers && !owner.is_nil()) {  // nobody's account is read by all groups
      if (accounts_.size() == kept_max) accounts_.clear();
      accounts_.emplace(owner, std::make_unique<tenant_record>(account));
    }
  }
}

result<write_outcome> state_machine::apply_one(transaction& tx, log_index index, const log_entry& entry) {
  if (const auto* step = step_of(entry)) {
    auto taken = take_step(tx, index, *step);
    if (taken) taken->index = index;
    return taken;
  }
  if (residences_.is_away(entry.owner)) return refused_entry(ec::not_ready, "The tenant is being moved; retry");
  if (const auto* step = archive_step_in(entry)) return take_archive_step(tx, index, entry.owner, *step);
  if (!entry.request.is_nil()) {
    auto seen = tx.overlay.get(meta, outcome_key(group_, entry.owner, entry.request));
    if (!seen) return seen.error();
    if (*seen) {
      auto before = decode_outcome(**seen);
      if (!before) return before.error();
      if (before->fingerprint != entry.fingerprint)
        return refused_entry(ec::conflict, "This request id was used for another request");
      // Its own outcome is no repetition: a crash kept the shared part of the entry, and not what it did to some tenants.
      const bool own = kv_.has_tenant_databases() && before->outcome.index == index;
      // It may be of the longer log of a group that the tenant has left: nobody shall wait for that entry here.
      before->outcome.index = std::min(before->outcome.index, index);
      if (!own) return std::move(before->outcome);
    }
  }
  tx.index = index;
  const bool by_time = entry.retention.by_time() && !is_erasure(entry);  // an erasure deletes the queue
  // Reads are counted again for the tenants' databases that lost them, though the shared one has queued their id.
  const bool queued = by_time && entry.owner.is_nil() && index <= tx.shared_applied;
  const bool remembers = !entry.request.is_nil() && !queued;
  std::optional<request_queue> queue;
  if (remembers && by_time) {
    if (auto loaded = queue.emplace(tx.overlay, group_, entry, index).load(); !loaded) return loaded.error();
    if (queue->is_full() && !is_accounting(entry)) {
      queue->save();
      return refused_entry(ec::rate_limit_exceeded, "Nothing was written: the tenant's recent request ids fill durability.request_ids_mb; retry when some have expired");
    }
  }
  auto outcome = runner(*this, tx, entry).run();
  if (!outcome) return outcome;
  outcome->index = index;
  // What had no room, or was in the wrong place, may pass when it is tried again.
  if (!remembers || outcome->code == ec::quota_exceeded || outcome->code == ec::not_ready) return outcome;
  if (tx.remember_instead) tx.remember_instead->index = index;
  auto encoded = encode_outcome(tx.remember_instead ? *tx.remember_instead : *outcome, entry.fingerprint);
  constexpr std::size_t forget_per_entry = 4, drain_step = 1024;
  result<void> slid;
  if (queue) {
    queue->push(std::move(encoded));
    if (queue->is_mature_at_every(drain_step)) slid = slide_window(tx, entry.owner, drain_step);  // the ids from before the upgrade
  } else {
    const auto key = outcome_key(group_, entry.owner, entry.request);
    tx.overlay.put(meta, key, std::move(encoded));
    tx.overlay.put(meta, window_key(entry.owner, index), key);
    slid = slide_window(tx, entry.owner, forget_per_entry);
  }
  if (!slid) return slid.error();
  return outcome;
}

std::string state_machine::window_key(const tenant_id& owner, log_index index) const {
  const bool apart = kv_.has_tenant_databases() && !owner.is_nil();
  return apart ? tenant_keyspace::of_verified_owner(owner).window_record(index) : group_keys::window(group_, index);
}

result<void> state_machine::slide_window(transaction& tx, const tenant_id& owner, std::size_t forget_max) {
  if (tx.index.value <= limits::dedup_window_entries) return {};
  std::vector<std::pair<std::string, std::string>> old;
  const auto begin = window_key(owner, log_index{});
  const auto end = window_key(owner, log_index(tx.index.value - limits::dedup_window_entries));
  result<void> bad;
  auto scanned = kv_.scan(meta, begin, end, [&](std::string_view k, std::string_view v) {
    // What this batch has pushed out is still in the store: all replicas forget alike, however the log was cut into batches.
    const auto still_there = tx.overlay.get(meta, std::string(k));
    if (!still_there) bad = still_there.error();
    if (still_there && *still_there) old.emplace_back(k, v);
    return bad.has_value() && old.size() < forget_max;
  });
  if (!scanned) return scanned.error();
  if (!bad) return bad;
  for (auto& [place, record] : old) {
    if (!residences_.is_away(tenant_keyspace::owner_of(record))) tx.overlay.erase(meta, std::move(record));
    tx.overlay.erase(meta, std::move(place));
  }
  return {};
}

result<std::shared_ptr<const collection_record>> state_machine::find_collection(transaction& tx,
                                                                                const tenant_id& owner,
                                                                                collection_id id) {
  constexpr std::size_t cached_collections_max = 10000;
  const auto key = tenant_keyspace::of_verified_owner(owner).collection_record(id);
  if (const auto it = collections_.find(key); it != collections_.end()) return it->second;
  auto bytes = tx.overlay.get(meta, key);
  if (!bytes) return bytes.error();
  if (!*bytes) bytes = tx.overlay.get(meta, tenant_keyspace::of_verified_owner(owner).aside_record(id));
  if (!bytes) return bytes.error();
  if (!*bytes) return std::shared_ptr<const collection_record>{};
  auto record = decode_collection(**bytes);
  if (!record) return record.error();
  if (record->owner != owner || record->id != id) {
    failure f(ec::corrupt_data);
    f.log_text = "collection record under another owner's key";
    return f;
  }
  if (collections_.size() >= cached_collections_max) collections_.clear();
  auto shared = std::make_shared<const collection_record>(std::move(*record));
  collections_.emplace(key, shared);
  return shared;
}

}  // namespace waggle
