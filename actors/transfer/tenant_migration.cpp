#include "actors/transfer/tenant_migration.hpp"

#include <algorithm>

#include "actors/client/refusal.hpp"
#include "actors/jobs/job_output.hpp"
#include "actors/runtime/jobs.hpp"
#include "actors/transfer/abandoned_copies.hpp"
#include "actors/transfer/migration_source.hpp"
#include "base/log.hpp"
#include "base/uuid.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
constexpr std::size_t planned_collections_max = 20'000;
constexpr tenant_id implicit_tenant;
constexpr job_slot migration_slot{job_class::migration};

/// A job frees its slot a moment after it has recorded its end.
boost::asio::awaitable<job_claim> claim_migration(job_supervisor& jobs) { return jobs.claim(migration_slot, std::chrono::milliseconds(200)); }

std::string shown(const failure& why) {
  return std::string(info(why.code).name) + ": " + (why.message.empty() ? why.log_text : why.message);
}

std::function<result<void>()> until_stopped(const durable_job& attempt) {
  return [&attempt] { return attempt.stopped() ? failure(ec::shutting_down) : result<void>(); };
}

boost::asio::awaitable<result<void>> record_nothing(const collection_move&) { co_return result<void>(); }

migration_phase done_of(migration_phase phase) {
  switch (phase) {
    case migration_phase::executing: return migration_phase::executed;
    case migration_phase::rolling_back: return migration_phase::rolled_back;
    case migration_phase::finishing: return migration_phase::finished;
    default: return phase;
  }
}

bool may_begin(migration_phase job, migration_phase now) {
  if (job == migration_phase::finishing) return now == migration_phase::executed;
  return now == migration_phase::planned || now == migration_phase::executed ||
         (job == migration_phase::rolling_back && now == migration_phase::executing);
}

/// Executing again is for what was refused.
bool is_complete(migration_phase job, const migration_plan& plan) {
  if (plan.phase != done_of(job)) return false;
  return job != migration_phase::executing || std::all_of(plan.moves.begin(), plan.moves.end(), [](const collection_move& m) {
           return m.status == move_status::completed;
         });
}
}  // namespace

// ---- what is written down ---------------------------------------------------------------------------------------------

tenant_migration::reply<std::optional<tenant_migration::kept>> tenant_migration::load() {
  auto read = [this]() -> result<std::optional<kept>> {
    auto list = records_.read(migrations_space);
    if (!list) return list.error();
    std::optional<kept> found;
    std::vector<collection_move> moves;
    for (const auto& record : *list) {
      if (record.key == migration_plan_key) {
        auto plan = decode_plan(*record.value);
        if (!plan) return plan.error();
        found.emplace(kept{std::move(*plan), record.version});
      } else {
        auto move = decode_move(*record.value);
        if (!move) return move.error();
        moves.push_back(std::move(*move));
      }
    }
    std::sort(moves.begin(), moves.end(), [](const auto& a, const auto& b) { return a.name < b.name; });
    if (found) found->plan.moves = std::move(moves);
    return found;
  };
  co_return co_await run_blocking(node_.rt, std::move(read));
}

tenant_migration::reply<void> tenant_migration::write_down(collection_move move) {
  put_record_op put{std::string(migrations_space), move_key(move.source), encode_move(move), std::nullopt};
  std::vector<operation> changes{std::move(put)};
  co_return co_await records_.write(std::move(changes), false);
}

tenant_migration::reply<void> tenant_migration::write_down(const migration_plan& plan, std::uint64_t version) {
  put_record_op put{std::string(migrations_space), std::string(migration_plan_key), encode_plan(plan), version};
  std::vector<operation> changes{std::move(put)};
  co_return co_await records_.write(std::move(changes), false);
}

// ---- planning ---------------------------------------------------------------------------------------------------------

tenant_migration::reply<tenant_migration::overview> tenant_migration::scan() {
  const auto who = co_await grants_.grant(implicit_tenant);
  if (!who) co_return who.error();
  auto read = [&kv = node_.kv, &who] { return stored_collections(kv, *who); };
  auto collections = co_await run_in(node_.rt, work_class::maintenance, tenant_id{}, std::move(read));
  if (!collections) co_return collections.error();
  auto job = co_await load();
  if (!job) co_return job.error();
  overview all;
  all.collections = std::move(*collections);
  if (*job) all.plan = std::move((*job)->plan);
  co_return all;
}

tenant_migration::reply<std::vector<collection_move>> tenant_migration::moves_for(const wish& what) {
  auto there = co_await scan();
  if (!there) co_return there.error();
  if (there->collections.size() > planned_collections_max)
    co_return failure(ec::payload_too_large, "There are more than 20000 unowned collections, the limit of one migration plan");
  std::size_t named = 0;
  std::map<tenant_id, usage_mark> accounts;
  std::vector<collection_move> moves;
  for (const auto& source : there->collections) {
    auto& move = moves.emplace_back();
    move.source = source.record.id;
    move.name = source.record.config.name;
    move.points = source.points;
    move.snapshots = source.snapshots;
    const auto wanted = what.owners.find(move.name);
    named += wanted != what.owners.end();
    move.owner = wanted == what.owners.end() ? what.default_owner : wanted->second;
    const auto owner = co_await grants_.grant(move.owner);
    if (!owner) {
      if (owner.error().code != ec::tenant_not_found) co_return owner.error();
      move.status = move_status::failed;
      move.error = shown(owner.error());
      continue;
    }
    auto look = [&kv = node_.kv, &owner, &move]() -> result<std::pair<bool, usage_mark>> {
      auto taken = find_stored(kv, *owner, move.name);
      if (!taken) return taken.error();
      auto account = load_account(write_overlay(kv), move.owner);
      if (!account) return account.error();
      return std::pair(taken->has_value(), *account ? (*account)->now : usage_mark{});
    };
    const auto target = co_await run_blocking(node_.rt, std::move(look));
    if (!target) co_return target.error();
    auto& account = accounts.try_emplace(move.owner, target->second).first->second;
    const auto limits = co_await limits_.find(move.owner);
    const auto more = growth_by(source.record.config, source.points, source.bytes);
    const auto room = check_room(limits.quota, account, more);
    if (target->first || !room) {
      move.status = target->first ? move_status::skipped : move_status::failed;
      move.error = shown(target->first ? failure(ec::collection_already_exists) : room.error());
      continue;
    }
    account.collections += more.collections;
    account.points += more.points;
    account.bytes += source.bytes;
  }
  if (named < what.owners.size()) co_return failure::validation("map", "names a collection that is not among the unowned ones; GET /hub/migration lists them");
  co_return moves;
}

tenant_migration::reply<migration_plan> tenant_migration::plan(wish what) {
  const auto mine = co_await claim_migration(jobs_);
  if (!mine) co_return failure(ec::conflict, "A migration is running; retry when it has finished");
  auto moves = co_await moves_for(what);
  if (!moves) co_return moves.error();
  migration_plan plan;
  plan.id = new_uuid_v4();
  plan.default_owner = what.default_owner;
  plan.created_ms = node_.time.unix_ms();
  plan.dry_run = what.dry_run;
  plan.moves = std::move(*moves);
  if (plan.dry_run) co_return plan;
  const auto last = co_await load();
  if (!last) co_return last.error();
  std::vector<operation> changes;
  if (*last) {
    const auto phase = (*last)->plan.phase;
    if (phase == migration_phase::executed || is_at_work(phase))
      co_return failure(ec::conflict, "The last plan, " + (*last)->plan.id + ", is neither finished nor rolled back");
    for (const auto& move : (*last)->plan.moves) {
      erase_record_op erase{std::string(migrations_space), move_key(move.source)};
      changes.emplace_back(std::move(erase));
    }
  }
  for (const auto& move : plan.moves) {
    put_record_op put{std::string(migrations_space), move_key(move.source), encode_move(move), std::nullopt};
    changes.emplace_back(std::move(put));
  }
  put_record_op put{std::string(migrations_space), std::string(migration_plan_key), encode_plan(plan),
                    *last ? (*last)->version : 0};
  changes.emplace_back(std::move(put));
  const auto written = co_await records_.write(std::move(changes), true);
  if (!written) co_return written.error();
  co_return plan;
}

tenant_migration::reply<migration_plan> tenant_migration::find(std::string id) {
  const bool was_busy = jobs_.find(migration_slot) != nullptr;  // a job may end, or begin, while its record is read
  auto job = co_await load();
  if (!job) co_return job.error();
  if (!*job || (*job)->plan.id != id) co_return failure(ec::job_not_found, "Migration plan not found");
  auto& plan = (*job)->plan;
  plan.stopped = is_at_work(plan.phase) && !was_busy && !jobs_.find(migration_slot);
  co_return std::move(plan);
}

tenant_migration::reply<collection_summary> tenant_migration::hand_over(collection_move move, int deadline_ms) {
  if (standings_.state_of(move.owner) == tenant_state::deleting) co_return failure(ec::tenant_not_found);
  auto mine = co_await claim_migration(jobs_);
  if (!mine) co_return failure(ec::conflict, "A migration is running; retry when it has finished");
  const auto job = jobs_.run(mine, [this, move](durable_job& attempt) { return change_owner(attempt, move); });
  co_return co_await output_of<collection_summary>(job, std::chrono::milliseconds(deadline_ms));
}

tenant_migration::reply<void> tenant_migration::change_owner(durable_job& attempt, collection_move move) {
  // It has no record from which another attempt could continue.
  if (!attempt.commit()) co_return failure(ec::shutting_down);
  const auto from = co_await grants_.grant(move.from);
  if (!from) co_return from.error();
  const auto to = co_await grant_target(move.owner);
  if (!to) co_return to.error();
  tenant_entries entries(node_, book_, limits_, attempt.stop_flag());
  collection_copier copier(node_, entries, attempt, *from, *to);
  const collection_copier::employer me{record_nothing, until_stopped(attempt), archive_};
  if (const auto given = co_await copier.change_owner(move, me); !given) co_return given;
  auto look = [this, &to, &move]() -> result<collection_summary> {
    auto record = find_stored(node_.kv, *to, move.copy);
    if (!record) return record.error();
    if (!*record) return failure(ec::collection_not_found);
    return collection_reader(std::make_shared<const collection_record>(std::move(**record)), node_.kv, node_.time, {}).summary();
  };
  auto done = co_await run_blocking(node_.rt, std::move(look));
  co_return set_output(attempt, std::move(done));
}

tenant_migration::reply<tenant_context> tenant_migration::grant_target(tenant_id owner) {
  if (standings_.state_of(owner) == tenant_state::deleting) co_return failure(ec::tenant_not_found);
  auto to = co_await grants_.grant(owner);
  if (to && book_.groups().home_of(owner).status->elsewhere)
    co_return failure(ec::conflict, "The tenant's primary group is on other nodes; first move the tenant to the node that leads replication group 0");
  co_return to;
}

// ---- the job ----------------------------------------------------------------------------------------------------------

tenant_migration::reply<migration_plan> tenant_migration::execute(std::string id, int deadline_ms) {
  return begin(std::move(id), migration_phase::executing, deadline_ms);
}
tenant_migration::reply<migration_plan> tenant_migration::rollback(std::string id, int deadline_ms) {
  return begin(std::move(id), migration_phase::rolling_back, deadline_ms);
}
tenant_migration::reply<migration_plan> tenant_migration::finish(std::string id, int deadline_ms) {
  return begin(std::move(id), migration_phase::finishing, deadline_ms);
}

tenant_migration::reply<migration_plan> tenant_migration::begin(std::string id, migration_phase phase, int deadline_ms) {
  auto mine = co_await claim_migration(jobs_);
  auto job = co_await load();
  if (!job) co_return job.error();
  if (!*job || (*job)->plan.id != id) co_return failure(ec::job_not_found, "Migration plan not found");
  auto& plan = (*job)->plan;
  if (!mine && plan.phase != phase) co_return failure(ec::conflict, "A migration is running; retry when it has finished");
  if (!mine) co_return std::move(plan);
  const bool again = plan.phase == phase;  // the last attempt could not write down that it was done
  if (is_complete(phase, plan)) co_return std::move(plan);
  if (!again && !may_begin(phase, plan.phase))
    co_return failure(ec::conflict, "This step is not possible while the migration is in the phase " + std::string(name_of(plan.phase)));
  plan.phase = phase;
  plan.started_ms = node_.time.unix_ms();
  plan.completed_ms = 0;
  if (const auto written = co_await write_down(plan, (*job)->version); !written) co_return written.error();
  const auto running = jobs_.run(mine, [this](durable_job& attempt) { return run(attempt); });
  static_cast<void>(co_await running->wait(std::chrono::milliseconds(deadline_ms)));
  co_return co_await find(std::move(id));
}

tenant_migration::reply<void> tenant_migration::run(durable_job& attempt) {
  auto job = co_await load();
  auto outcome = job ? result<void>() : job.error();
  if (job && *job && is_at_work((*job)->plan.phase)) outcome = co_await work_on(attempt, std::move(**job));
  if (!outcome && !attempt.stopped())
    log_event(log_level::error, "tenants", "a migration did not come to its end; it goes on when it is asked for again, or at a start",
              {{"why", shown(outcome.error())}});
  co_return outcome;
}

tenant_migration::reply<void> tenant_migration::work_on(durable_job& attempt, kept job) {
  const auto from = co_await grants_.grant(implicit_tenant);
  if (!from) co_return from.error();
  auto& plan = job.plan;
  for (auto& move : plan.moves) {
    if (const bool going = co_await attempt.checkpoint(); !going) co_return failure(ec::shutting_down);
    if (const auto done = co_await work_on_one(attempt, *from, plan, move); !done) co_return done.error();
  }
  plan.phase = done_of(plan.phase);
  plan.completed_ms = node_.time.unix_ms();
  log_event(log_level::info, "tenants", "a migration came to its end", {{"plan", plan.id}, {"phase", name_of(plan.phase)}});
  co_return co_await write_down(plan, job.version);
}

/// A failure of the node ends the job, which goes on when it is asked for again or at a start. What goes wrong with one
/// collection is written down, and the others go on.
tenant_migration::reply<void> tenant_migration::work_on_one(durable_job& attempt, tenant_context from, const migration_plan& plan, collection_move& move) {
  result<void> done;
  if (plan.phase == migration_phase::executing) {
    if (move.status == move_status::completed) co_return done;
    co_return co_await give(attempt, from, plan.id, move);
  }
  const bool copied = move.status == move_status::completed;
  if (plan.phase == migration_phase::rolling_back) {
    if (!copied && move.status != move_status::in_progress && move.status != move_status::failed) co_return done;
    done = co_await take_back(attempt, from, plan.id, move);
    if (done) move.status = move_status::rolled_back;
  } else {
    if (!copied || move.source_deleted) co_return done;
    tenant_entries entries(node_, book_, attempt.stop_flag());
    // The implicit tenant cannot be reached any more, so the snapshots go to the new owner.
    const source_removal removal{node_, entries, attempt, archive_, from, move.owner};
    done = co_await delete_migrated_source(removal, move);
    move.source_deleted = done.has_value();
  }
  // A source that has changed is kept, and that is the end of it.
  if (!done && done.error().code != ec::conflict) co_return done;
  move.error = done ? std::string() : shown(done.error());
  co_return co_await write_down(move);
}

tenant_migration::reply<void> tenant_migration::give(durable_job& attempt, tenant_context from, const std::string& plan, collection_move& move) {
  const bool begun = move.status == move_status::in_progress;
  move.status = move_status::in_progress;
  move.error.clear();
  if (!begun)
    if (const auto noted = co_await write_down(move); !noted) co_return noted;
  result<void> done;
  const auto to = co_await grant_target(move.owner);
  if (to) {
    tenant_entries entries(node_, book_, limits_, attempt.stop_flag());
    collection_copier copier(node_, entries, attempt, from, *to);
    const collection_copier::employer me{[this](const collection_move& now) { return write_down(now); }, until_stopped(attempt)};
    done = co_await copier.migrate(plan, move, me);
  } else {
    done = to.error();
  }
  if (!done && (jobs_.stop_flag() || done.error().code == ec::shutting_down)) co_return done;
  if (done) {
    move.status = move_status::completed;
    move.migrated_ms = node_.time.unix_ms();
  } else {
    // Half of a collection is of no use to anybody.
    if (const auto dropped = co_await take_back(attempt, from, plan, move); !dropped) co_return dropped;
    move.status = done.error().code == ec::collection_already_exists ? move_status::skipped : move_status::failed;
    move.error = shown(done.error());
  }
  co_return co_await write_down(move);
}

tenant_migration::reply<void> tenant_migration::take_back(durable_job& attempt, tenant_context from, const std::string& plan, collection_move& move) {
  const auto to = co_await grants_.grant(move.owner);
  // The erasure of a tenant removes the copy, too.
  if (!to && to.error().code != ec::tenant_not_found) co_return to.error();
  if (to) {
    tenant_entries entries(node_, book_, attempt.stop_flag());
    collection_copier copier(node_, entries, attempt, from, *to);
    if (const auto dropped = co_await copier.drop_copy(plan, move); !dropped) co_return dropped;
  }
  move.copy = {};
  move.digest.clear();
  move.migrated_ms = 0;
  co_return result<void>();
}

/// Only once: a migration that has failed waits for the operator.
void tenant_migration::start() {
  jobs_.join_or_run(migration_slot, [this](durable_job& attempt) { return run(attempt); });
  remove_abandoned_copies(node_, book_, grants_, jobs_);
}

}  // namespace waggle
