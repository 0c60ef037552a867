#include "actors/sharding/spread_writer.hpp"

#include <set>

#include "actors/client/refusal.hpp"
#include "actors/data/collection_reader.hpp"
#include "actors/data/collection_state.hpp"
#include "actors/data/write_split.hpp"
#include "actors/sharding/operation_items.hpp"
#include "base/uuid.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/embedding_usage.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/log/entry_codec.hpp"

namespace waggle {
namespace {
using kind = shard_call::kind;

counter_cell& leases_that(metric_registry& metrics, std::string_view were) {
  return metrics.family(metric_kind::counter, "waggle_quota_leases_total", "Quota leases that this node granted to shards or recalled", {"event"}).counter({were});
}

failure unconfirmed() {
  failure f(ec::no_quorum, "The write could not be confirmed; it may have happened. Repeat it with the same request id");
  f.retry_after_seconds = 1;
  return f;
}

shard_terms settings_of(const collection_record& record, const spread_state::shard& shard) {
  shard_terms terms;
  terms.revision = record.spread->revision;
  terms.hnsw = record.config.hnsw;
  terms.quantization = record.config.quantization;
  terms.ttl_seconds = record.ttl_seconds;
  // They may be long: only until the shard is known to have them.
  if (shard.told.revision < terms.revision) terms.notes = record.notes;
  if (terms.notes && record.config.has_new_vector_kinds()) terms.vectors = record.config.vectors;
  return terms;
}

shard_terms terms_of(const collection_record& record, const spread_state::shard& shard, const quota_limits& limits) {
  const auto& lease = shard.lease;
  auto terms = settings_of(record, shard);
  if (lease.open && !limits.no_growth) terms.lease = lease.number;
  if (limits.points || limits.no_growth) terms.points_max = lease.ceiling.points;
  if (limits.bytes || limits.no_growth) terms.bytes_max = lease.ceiling.bytes;
  return terms;
}

/// Of what has a limit.
holding limited(holding all, const quota_limits& limits) { return {limits.points ? all.points : 0, limits.bytes ? all.bytes : 0}; }

/// The limits have come down since.
bool promises_too_much(const tenant_record& account, const spread_state& state, const quota_limits& limits) {
  holding held, leased;
  for (const auto& shard : state.shards) {
    held = held + shard.told.held();
    leased = leased + shard.leased();
  }
  if (limits.collection_points && leased.points > 0 && held.points + leased.points > *limits.collection_points) return true;
  const auto& [points, bytes] = account.leased;
  return (limits.points && points > 0 && account.now.points + points > *limits.points) || (limits.bytes && bytes > 0 && account.now.bytes + bytes > *limits.bytes);
}

/// Removes the items whose routing id `applies`, and keeps the order of the others. True if that has emptied the operation.
struct item_remover {
  std::function<bool(const std::string&)> applies;

  template <class Op>
  bool operator()(Op& op) const {
    if constexpr (std::is_same_v<Op, replace_text_op>) {
      return applies(op.parent);
    } else if constexpr (std::is_same_v<Op, update_point_op> || std::is_same_v<Op, set_expiry_op> || std::is_same_v<Op, document_op>) {
      return applies(op.id);
    } else if constexpr (std::is_same_v<Op, upsert_points_op>) {
      return std::erase_if(op.points, [this](const point& p) { return applies(p.id.str()); }) > 0 && op.points.empty();
    } else if constexpr (std::is_same_v<Op, delete_points_op> || std::is_same_v<Op, patch_payloads_op>) {
      std::vector<seq_no> versions;
      for (std::size_t i = 0; i < op.ids.size() && i < op.only_versions.size(); ++i)
        if (!applies(op.ids[i])) versions.push_back(op.only_versions[i]);
      op.only_versions = std::move(versions);
      return std::erase_if(op.ids, applies) > 0 && op.ids.empty();
    } else {
      return false;
    }
  }
};

void remove_items(sharded_write& split, std::function<bool(const std::string&)> applies) {
  const item_remover remover{std::move(applies)};
  for (auto& one : split.parts) {
    std::vector<operation> kept;
    for (auto& op : one.ops)
      if (!std::visit(remover, op)) kept.push_back(std::move(op));
    one.ops = std::move(kept);
  }
  std::erase_if(split.parts, [](const shard_ops& one) { return one.ops.empty(); });
}

std::vector<std::string> item_ids(const sharded_write& split) {
  std::vector<std::string> ids;
  for (const auto& one : split.parts) {
    const operation_items has(one.ops);
    ids.insert(ids.end(), has.ids.begin(), has.ids.end());
  }
  return ids;
}

void add_outcome(write_outcome& all, const write_outcome& done, bool with_ids) {
  for (const auto n : {&write_outcome::inserted, &write_outcome::updated, &write_outcome::deleted, &write_outcome::bytes_added, &write_outcome::bytes_freed})
    all.*n += done.*n;
  all.items.insert(all.items.end(), done.items.begin(), done.items.end());
  if (with_ids) all.ids.insert(all.ids.end(), done.ids.begin(), done.ids.end());
}

/// An outcome is remembered in the order of the shards, and the collection may have others by now. `ids`: in their order.
void align_with_shards(write_outcome& outcome, const std::vector<std::string>& ids) {
  std::multimap<std::string, std::size_t> positions;
  for (const auto& id : ids) positions.emplace(id, positions.size());
  std::vector<std::size_t> places;
  for (const auto& id : outcome.ids) {
    const auto it = positions.lower_bound(id);
    if (it == positions.end() || it->first != id) return;
    places.push_back(it->second);
    positions.erase(it);
  }
  if (positions.empty()) restore_order(outcome, places);
}

/// The points were selected before the cutover gave them new versions, so the write would skip them all.
bool has_old_versions(const sharded_write& split, const spread_state& state) {
  if (!state.has_old_points) return false;
  const auto first = state.shards.front().told.counters.last_seq.value / shard_version_gap * shard_version_gap;
  const auto is_old = [first](seq_no version) { return version.value != 0 && version.value < first; };
  for (const auto& one : split.parts)
    for (const auto& op : one.ops) {
      if (const auto* staged = std::get_if<filter_write_op>(&op); staged && std::ranges::any_of(staged->only_versions, is_old)) return true;
      const auto* deletes = std::get_if<delete_points_op>(&op);
      const auto* patches = std::get_if<patch_payloads_op>(&op);
      if ((deletes && std::ranges::any_of(deletes->only_versions, is_old)) || (patches && std::ranges::any_of(patches->only_versions, is_old))) return true;
    }
  return false;
}

failure retry_soon(failure f) {
  f.retry_after_seconds = 1;
  return f;
}
}  // namespace

struct spread_writer::at_home {
  spread_state state;
  tenant_record account;
  std::optional<remembered_outcome> before;  ///< of the request
  std::optional<collection_record> resharded;
  std::vector<spread_state> replaced = {};  ///< earlier shards that may have applied a part of the request; the oldest first
};

struct spread_writer::part {
  shard_ops what;
  operation_items has;
  std::optional<result<shard_reply>> answer = {};
  embedded_sizes embedded = {};  ///< that the shard meters

  bool is_due() const { return !answer || (*answer && (*answer)->wants); }
};

spread_writer::spread_writer(node_services& node, ledger& book, shard_calls& calls, metric_registry& metrics)
    : node_(node), book_(book), calls_(calls), granted_(leases_that(metrics, "granted")), recalled_(leases_that(metrics, "recalled")) {}

shard_call spread_writer::write_call(shard_call to, std::vector<operation> ops, const shard_terms& terms, embedded_sizes embedded) {
  log_entry entry;
  entry.embedded = std::move(embedded);
  ops.insert(ops.begin(), encode_terms(terms));
  entry.parts.push_back({shard_id{}, std::move(ops)});
  to.body = encode_entry(entry);
  to.request_key = new_uuid_v4();
  return to;
}

spread_writer::reply<spread_writer::at_home> spread_writer::look(const collection_record& of, std::string_view request_record, std::string_view catalog_record) {
  auto read = [&]() -> result<at_home> {
    const write_overlay store(node_.kv);
    auto state = find_spread_state(store, of.owner, of.spread->first);
    std::optional<collection_record> resharded;
    if (state && !catalog_record.empty() && (!*state || (*state)->now == spread_state::phase::retired)) {
      const auto stored = store.get(kv_family::meta, std::string(catalog_record));
      if (!stored) return stored.error();
      if (*stored) {
        auto record = decode_collection(**stored);
        if (!record) return record.error();
        if (record->spread) state = find_spread_state(store, of.owner, record->spread->first);
        resharded = std::move(*record);
      }
    }
    if (!state) return state.error();
    if (!*state || (*state)->now != spread_state::phase::serving) return failure::no_collection(of.config.name);
    const auto account = load_account(store, of.owner);
    if (!account) return account.error();
    at_home found{std::move(**state), account->value_or(tenant_record{}), {}, std::move(resharded)};
    if (request_record.empty()) return found;
    for (auto first = found.state.replaces; first.value != 0; first = found.replaced.front().replaces) {
      auto old = find_spread_state(store, of.owner, first);
      if (!old) return old.error();
      if (!*old) break;
      found.replaced.insert(found.replaced.begin(), std::move(**old));
    }
    const auto bytes = store.get(kv_family::meta, std::string(request_record));
    if (!bytes || !*bytes) return bytes ? result<at_home>(std::move(found)) : bytes.error();
    auto before = decode_outcome(**bytes);
    if (!before) return before.error();
    found.before = std::move(*before);
    return found;
  };
  co_return co_await run_blocking(node_.rt, std::move(read));
}

spread_writer::reply<write_outcome> spread_writer::offer(log_entry entry, spread_step step, std::int64_t until_us) {
  entry.parts.emplace_back().ops.emplace_back(encode_step(step));
  while (true) {
    const auto left_ms = std::clamp<std::int64_t>((until_us - steady_now_us()) / 1000, 1, limits::ask_deadline_ms_max);
    auto same = entry;
    auto done = co_await book_.offer(std::move(same), false, static_cast<int>(left_ms));
    // The tenant, or the lead of its group, is changing hands.
    const auto code = done ? done->code : done.error().code;
    if ((code != ec::not_ready && code != ec::no_quorum) || steady_now_us() >= until_us || calls_.stopping()) co_return done;
    co_await sleep_for(std::chrono::milliseconds(20));
  }
}

spread_writer::reply<write_outcome> spread_writer::take_step(tenant_id owner, spread_step step, std::int64_t until_us) {
  log_entry entry;
  entry.owner = owner;
  auto done = co_await offer(std::move(entry), std::move(step), until_us);
  if (done && done->code != ec::ok) co_return refusal_of(*done);
  co_return done;
}

// ---- a client's write ---------------------------------------------------------------------------------------------------

spread_writer::reply<void> spread_writer::skip_applied(call_context& scope, const spread_state& old, const write_command& command, sharded_write& split,
                                                       std::vector<write_outcome>& applied) {
  const auto count = static_cast<std::uint32_t>(old.shards.size());
  std::set<std::uint32_t> touched, done;
  remove_items(split, [&](const std::string& id) {
    touched.insert(shard_of(id, count).value);
    return false;
  });
  // The commit of a staged write by filter goes to every shard, and names no points that could be left out.
  const auto* staged = split.parts.empty() ? nullptr : std::get_if<filter_write_op>(&split.parts.front().ops.front());
  const bool commits = staged && staged->what == filter_write_op::action::commit;
  for (std::uint32_t s = 0; (commits || command.in_all_shards) && s < count; ++s) touched.insert(s);
  if (touched.empty()) co_return result<void>();
  std::vector<shard_call> calls;
  for (const auto s : touched) {
    auto& call = calls.emplace_back(call_to(kind::outcome, scope.who().tenant(), old, s));
    call.request_key = part_request_key(command.request_key, call.shard);
  }
  // They are fenced for good, so their answers are final.
  const auto replies = co_await calls_.call_all(std::move(calls), scope.deadline_us());
  if (const auto asked = unless_failed(replies); !asked) co_return asked;
  std::size_t next = 0;
  for (const auto s : touched) {
    const auto& bytes = replies[next++]->body;
    if (bytes.empty()) continue;
    auto before = decode_outcome(bytes);
    if (!before) co_return before.error();
    if (before->fingerprint != command.fingerprint) co_return failure(ec::conflict, "This request id was used for another request");
    if (before->outcome.code != ec::ok) continue;
    done.insert(s);
    applied.push_back(std::move(before->outcome));
  }
  if (done.empty()) co_return result<void>();
  if (commits && done.size() < count)
    co_return failure(ec::conflict, "A part of this request was applied before the collection was resharded; use a new request id to apply it to all matching points");
  if (commits) split.parts.clear();
  remove_items(split, [&](const std::string& id) { return done.contains(shard_of(id, count).value); });
  co_return result<void>();
}

spread_writer::reply<void> spread_writer::send(call_context& scope, const collection_record& to, const write_command& command, at_home home,
                                               std::vector<part>& parts) {
  const auto until_us = scope.deadline_us();
  const auto& limits = command.limits;
  auto copies = scope.requested_write_concern();
  if (!copies) co_return copies.error();
  copies->copies = std::max<std::size_t>(copies->copies, to.config.write_consistency_factor);
  const auto key = command.request_key.empty() ? new_uuid_v4() : command.request_key;
  for (bool guessing = true;; guessing = false) {
    spread_step grant{spread_step::kind::settle, to.spread->first};
    for (const auto& one : parts) {
      if (!one.is_due()) continue;
      // What a shard has refused it has counted; until then every point may be new.
      const auto wants = guessing ? limited(one.has.at_most, limits) : *(*one.answer)->wants;
      if (!guessing || wants.beyond(home.state.shards[one.what.shard.value].leased()) != holding{})
        grant.lines.push_back({one.what.shard, guessing ? shard_account{} : (*one.answer)->account, wants});
    }
    if (!guessing && grant.lines.empty()) co_return result<void>();
    const bool too_much = promises_too_much(home.account, home.state, limits), grants = !grant.lines.empty();
    if (too_much)
      if (const auto recalled = co_await recall(to.owner, until_us); !recalled) co_return recalled;
    if (grants) {
      log_entry entry;
      entry.owner = to.owner;
      entry.limits = limits;
      const auto count = grant.lines.size();
      // What the other shards have freed makes room, as when a snapshot is restored.
      for (const auto& one : parts)
        if (!guessing && !one.is_due() && *one.answer && (*one.answer)->outcome.code == ec::ok) grant.lines.push_back({one.what.shard, (*one.answer)->account});
      const auto done = co_await offer(std::move(entry), std::move(grant), until_us);
      if (!done) co_return done.error();
      if (done->code == ec::ok) granted_.add(count);
      for (auto& one : parts)
        if (done->code != ec::ok && !guessing && *one.answer && std::exchange((*one.answer)->wants, std::nullopt)) (*one.answer)->outcome = *done;
    }
    if (too_much || grants) {
      auto now = co_await look(to);
      if (!now) co_return now.error();
      home = std::move(*now);
    }
    std::vector<part*> asked;
    std::vector<shard_call> calls;
    for (auto& one : parts) {
      if (!one.is_due()) continue;
      const auto s = one.what.shard.value;
      asked.push_back(&one);
      auto& call = calls.emplace_back(write_call(call_to(kind::write, to, s), one.what.ops, terms_of(to, home.state.shards[s], limits), one.embedded));
      call.request_key = part_request_key(key, call.shard);
      call.fingerprint = command.fingerprint;
      call.copies = *copies;
    }
    auto replies = co_await calls_.call_all(std::move(calls), until_us);
    for (std::size_t i = 0; i < asked.size(); ++i) asked[i]->answer = std::move(replies[i]);
  }
}

spread_writer::reply<write_outcome> spread_writer::write(call_context& scope, const collection_record& opened, std::shared_ptr<write_command> command) {
  // It was made for a collection at home.
  if (std::ranges::any_of(command->ops, [](const auto& op) { return std::holds_alternative<copy_points_op>(op); })) co_return failure(ec::not_ready);
  const bool keyed = !command->request_key.empty();
  // Each shard would order a restore and another snapshot request in its own way.
  write_gate::token snapshot_turn;
  const bool restores = std::ranges::any_of(command->ops, holds_one_of<restore_snapshot_op>);
  if (restores || std::ranges::any_of(command->ops, holds_one_of<create_snapshot_op, delete_snapshot_op>)) {
    const std::chrono::milliseconds patience(scope.deadline_ms() / 2);
    auto waiting = restores ? snapshot_gate_.enter_alone(opened, patience) : snapshot_gate_.enter(opened, patience);
    snapshot_turn = co_await std::move(waiting);
    if (!snapshot_turn) co_return retry_soon({ec::not_ready, failure_reason::snapshot_task_running});
  }
  auto entered = gate_.try_enter(opened);
  if (!entered) entered = co_await gate_.enter(opened, std::chrono::milliseconds(scope.deadline_ms()));
  if (!entered) co_return retry_soon({ec::not_ready, "The collection's points are moving to new shards; repeat the request"});
  log_entry entry;
  entry.owner = opened.owner;
  entry.request = request_id_of(opened.owner, command->request_key);
  entry.fingerprint = command->fingerprint;
  entry.limits = command->limits;
  const auto request_record = entry.request.is_nil() ? std::string() : tenant_keyspace(scope.who()).request_record(entry.request);
  const auto catalog_record = tenant_keyspace(scope.who()).collection_record(opened.id);
  auto home = co_await look(opened, request_record, catalog_record);
  if (!home) co_return home.error();
  const auto resharded = std::move(home->resharded);
  const auto& to = resharded ? *resharded : opened;
  auto split = split_write(write_command{std::move(command->ops), command->request_key, 0, 1, command->by_filter, {}}, to.config.shard_count);
  if (command->in_all_shards) add_idle_shards(split, to.config.shard_count);
  if (split.parts.empty()) co_return write_outcome{};
  // Outcomes are remembered in the order in which they were before it was spread: a request may be repeated across that.
  const bool in_clients_order = home->state.shards_before == 1;
  if (auto& before = home->before) {
    if (before->fingerprint != entry.fingerprint) co_return failure(ec::conflict, "This request id was used for another request");
    if (before->outcome.code == ec::ok && !in_clients_order && !split.places.empty()) {
      align_with_shards(before->outcome, item_ids(split));
      restore_order(before->outcome, split.places);
    }
    co_return std::move(before->outcome);
  }
  if (command->replay_only) co_return failure(ec::conflict, "The request id has just expired; its first outcome is no longer known");
  if (has_old_versions(split, home->state)) co_return stale_selection();
  std::vector<std::string> ids;
  if (!home->replaced.empty()) ids = item_ids(split);
  std::vector<write_outcome> applied;
  for (const auto& old : home->replaced) {
    const auto skipped = co_await skip_applied(scope, old, *command, split, applied);
    if (!skipped) co_return skipped.error();
  }
  std::vector<part> parts;
  // No retry would pay for a write without a request id if this node died after the shards' commit, so they meter it.
  auto embedded = in_entry_order(command->embedded, split.places);
  const bool shards_meter = !keyed && !split.places.empty() && !embedded.empty();
  for (auto& one : split.parts) {
    operation_items has(one.ops);
    const auto end = embedded.begin() + static_cast<std::ptrdiff_t>(shards_meter ? std::min(has.ids.size(), embedded.size()) : 0);
    parts.push_back({std::move(one), std::move(has), {}, {embedded.begin(), end}});
    embedded.erase(embedded.begin(), end);
  }
  const auto sent = co_await send(scope, to, *command, std::move(*home), parts);

  write_outcome all;
  for (const auto& earlier : applied) add_outcome(all, earlier, true);
  spread_step told{spread_step::kind::settle, to.spread->first};
  std::optional<result<write_outcome>> refusal;
  bool in_doubt = false, has_items = true;
  for (auto& one : parts) {
    if (one.is_due()) one.answer = sent.error();
    const auto& [what, has, answer, metered] = one;
    if (*answer && (*answer)->outcome.code == ec::ok) {
      told.lines.push_back({what.shard, (*answer)->account});
      add_outcome(all, (*answer)->outcome, keyed);
      continue;
    }
    const auto code = *answer ? (*answer)->outcome.code : answer->error().code;
    in_doubt = in_doubt || code == ec::no_quorum;
    has_items = has_items && !has.ids.empty();
    if (!refusal) refusal = *answer ? result<write_outcome>((*answer)->outcome) : answer->error();
    all.items.insert(all.items.end(), has.ids.size(), item_outcome{code, {}, false});
    if (keyed) all.ids.insert(all.ids.end(), has.ids.begin(), has.ids.end());
  }
  if (told.lines.empty() && applied.empty()) co_return in_doubt ? unconfirmed() : *refusal;
  if (!applied.empty()) align_with_shards(all, ids);
  if (!refusal || !keyed) entry.embedded = without_failed(std::move(embedded), all);
  if (in_clients_order) restore_order(all, split.places);
  // Only what is whole is remembered: a repeated request goes on with the shards that have not done their part.
  if (refusal) entry.request = {};
  if (!entry.request.is_nil()) told.outcome = encode_outcome(all, entry.fingerprint);
  const auto settled = co_await offer(std::move(entry), std::move(told), scope.deadline_us() - 100'000);
  if (!settled || settled->code == ec::not_ready || in_doubt) co_return unconfirmed();
  if (settled->code != ec::ok) co_return settled;
  if (refusal && !has_items) co_return *refusal;
  if (refusal) all.message = "The points of the collection's other shards are written; repeat the request for the rest";
  if (refusal && *refusal) all.quota = (*refusal)->quota;
  all.index = settled->index;
  all.repeated = settled->repeated;
  if (!in_clients_order) restore_order(all, split.places);
  co_return all;
}

// ---- keeping the books --------------------------------------------------------------------------------------------------

spread_writer::reply<void> spread_writer::settle(tenant_id owner, const spread_state& state, std::vector<spread_step::line> lines,
                                                 const std::vector<result<shard_reply>>& replies, std::int64_t until_us) {
  spread_step step{spread_step::kind::settle, state.first};
  for (std::size_t i = 0; i < lines.size(); ++i)
    if (replies[i] && replies[i]->account.position > state.shards[lines[i].shard.value].told.position) step.lines.push_back({lines[i].shard, replies[i]->account});
  if (!step.lines.empty())
    if (const auto done = co_await take_step(owner, std::move(step), until_us); !done) co_return done.error();
  co_return unless_failed(replies);
}

spread_writer::reply<void> spread_writer::recall(tenant_id owner, std::int64_t until_us) {
  auto read = [this, owner] { return spread_states_of(write_overlay(node_.kv), owner); };
  const auto states = co_await run_blocking(node_.rt, std::move(read));
  if (!states) co_return states.error();
  for (const auto& state : *states) {
    std::vector<spread_step::line> lines;
    std::vector<shard_call> calls;
    for (std::uint32_t s = 0; s < state.shards.size(); ++s) {
      if (state.shards[s].leased() == holding{}) continue;
      shard_terms terms;
      terms.void_upto = state.shards[s].lease.number;
      lines.push_back({shard_id(s), {}});
      calls.push_back(write_call(call_to(kind::write, owner, state, s), {}, terms));
    }
    recalled_.add(calls.size());
    const auto replies = co_await calls_.call_all(std::move(calls), until_us);
    const auto done = co_await settle(owner, state, std::move(lines), replies, until_us);
    // One that was deleted meanwhile has given back everything.
    if (!done && done.error().code != ec::collection_not_found) until_us = 0;
  }
  if (steady_now_us() < until_us) co_return result<void>();
  failure f(ec::no_quorum, "The tenant's remaining quota is leased to shards that are unreachable; retry");
  f.retry_after_seconds = 1;
  co_return f;
}

spread_writer::reply<void> spread_writer::catch_up(const collection_record& of, std::int64_t until_us) {
  const auto home = co_await look(of);
  if (!home) co_return home.error();
  std::vector<spread_step::line> lines;
  std::vector<shard_call> calls;
  for (std::uint32_t s = 0; s < home->state.shards.size(); ++s) {
    lines.push_back({shard_id(s), {}});
    const bool lacks = home->state.shards[s].told.revision < of.spread->revision;
    calls.push_back(lacks ? write_call(call_to(kind::write, of, s), {}, settings_of(of, home->state.shards[s])) : call_to(kind::look, of, s));
  }
  const auto replies = co_await calls_.call_all(std::move(calls), until_us);
  co_return co_await settle(of.owner, home->state, std::move(lines), replies, until_us + 1'000'000);
}

}  // namespace waggle
