#include "actors/backup/backup_restore.hpp"

#include <algorithm>

#include "actors/backup/abandoned_staging.hpp"
#include "actors/backup/snapshot_carrier.hpp"
#include "actors/backup/staged_graph.hpp"
#include "actors/backup/suspended_job.hpp"
#include "actors/client/refusal.hpp"
#include "actors/jobs/job_output.hpp"
#include "base/log.hpp"
#include "base/uuid.hpp"
#include "base/work_limit.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/backup/archive_writer.hpp"
#include "storage/graph/loader.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
constexpr std::int64_t kept_us = 60'000'000;  ///< an outcome, for whoever asks again

/// What becomes of one saved collection.
struct target {
  std::string name;
  bool wanted = false;
  bool exists = false;
  bool stays = false;  ///< it is skipped, whatever is there
  std::vector<std::string> aliases;  ///< those that nobody has
};

std::string shown(const std::string& name, const failure& why) {
  return name + ": " + (info(why.code).name == "INTERNAL_ERROR" ? std::string(info(ec::backup_restore_error).text) : why.message);
}

/// Before it replaces the one that works.
result<void> check_graph(const node_services& node, const backup_work& mine, const collection_record& staged, const archived_collection& saved) {
  const auto fits = charge_load(*node.memory, saved.points, saved.bytes);
  if (!fits) return fits.error();
  try {
    const work_limit until_stopped(work_limit::time_point::max(), mine.stop);
    return check_restored_graph(node.kv, mine.who, staged.id, *fits);
  } catch (const work_stopped&) {
    return failure(ec::shutting_down);
  }
}

/// The plan: names, what is there already, and whether there is room.
result<std::vector<target>> plan(const node_services& node, const tenant_context& user, const std::vector<archived_collection>& saved,
                                 const restore_wish& wish, const quota_limits& limits) {
  const auto is_saved = [&saved](const std::string& name) {
    return std::ranges::any_of(saved, [&name](const auto& one) { return one.config.name == name; });
  };
  if (wish.collections)
    for (const auto& name : *wish.collections)
      if (!is_saved(name)) return failure(ec::collection_not_found, "The backup has no collection '" + name + "'");
  for (const auto& [from, to] : wish.rename)
    if (!is_saved(from)) return failure(ec::collection_not_found, "The backup has no collection '" + from + "'");
  if (!wish.graph_as.empty() && !is_saved(std::string(graph_collection_name))) return failure(ec::collection_not_found, "The backup has no graph");
  const auto view = tenant_view::take(node.kv, user, node.time.unix_ms());
  if (!view) return view.error();
  const auto account = load_account(write_overlay(node.kv), user.tenant());
  if (!account) return account.error();
  std::set<std::string> taken;
  for (const auto& one : view->collections()) {
    taken.insert(one.record.config.name);
    taken.insert(one.record.aliases.begin(), one.record.aliases.end());
  }
  std::vector<target> targets;
  std::set<std::string> names;
  growth more, less;
  for (const auto& one : saved) {
    auto& to = targets.emplace_back();
    const auto other = wish.rename.find(one.config.name);
    to.name = other == wish.rename.end() ? one.config.name + wish.suffix : other->second;
    to.wanted = !wish.collections || std::ranges::find(*wish.collections, one.config.name) != wish.collections->end();
    if (!to.wanted && one.config.is_graph() && !wish.graph_as.empty()) return failure::validation("graph_as", "needs ':graph' in 'collections'");
    if (!to.wanted) continue;
    if (one.config.is_graph()) {
      if (other != wish.rename.end()) return failure::validation("rename", "cannot name the graph: a tenant has only one; use graph_as for a copy");
      // A copy of the graph counts against the quotas for vectors, so a suffix alone only verifies it.
      to.stays = !wish.suffix.empty() && wish.graph_as.empty();
      to.name = wish.graph_as.empty() ? one.config.name : wish.graph_as;
      if (to.stays) continue;
    } else if (const auto good = collection_name::parse(to.name, "target_suffix"); !good) {
      return good.error();
    }
    if (!names.insert(to.name).second) return failure::validation("rename", "gives two collections the name '" + to.name + "'");
    const auto there = std::ranges::find_if(view->collections(), [&to](const auto& c) { return c.record.config.name == to.name; });
    to.exists = there != view->collections().end();
    const bool fills_graph = to.exists && is_empty_graph(there->record.config, there->points) && !is_empty_graph(one.config, one.points);
    to.stays = to.exists && !wish.overwrite && !fills_graph;
    if (to.stays || !one.problem.empty()) continue;
    for (const auto& alias : one.aliases)
      if (wish.aliases && taken.insert(alias).second) to.aliases.push_back(alias);
    auto config = one.config;
    config.name = to.name;
    more += growth_by(config, one.points, one.bytes);
    if (to.exists) less += growth_by(config, there->points, there->bytes);
  }
  if (auto room = check_room(limits, account->value_or(tenant_record{}).now, more, less); !room) return room.error();
  return targets;
}

}  // namespace

/// Whoever asks for the same thing gets the same one. CONFLICT: another one is at work.
result<std::shared_ptr<backup_restorer::running_restore>> backup_restorer::join_restore(const tenant_id& user, restore_wish wish, std::string job,
                                                                                    bool alone) {
  const std::lock_guard guard(lock_);
  auto& now = restores_[user];
  // One that has ended and whose outcome nobody came for is no hindrance.
  if (!now || (now->outcome && (alone || !(now->wish == wish) || with_.node.time.steady_us() - now->ended_us > kept_us))) {
    now = std::make_shared<running_restore>(running_restore{.wish = std::move(wish), .job = std::move(job), .alone = alone});
    with_.tasks.spawn(run_restore(user, now));
  } else if (!(now->wish == wish)) {
    failure busy(ec::conflict, "A restore of this tenant is running");
    busy.retry_after_seconds = 1;
    return busy;
  }
  return now;
}

boost::asio::awaitable<bool> backup_restorer::wait_for(const running_restore& running, bool begun_is_enough, int deadline_ms) {
  const auto ready = [this, &running, begun_is_enough] {
    const std::lock_guard guard(lock_);
    return running.outcome || (begun_is_enough && running.begun);
  };
  return changed_.wait(ready, std::chrono::milliseconds(deadline_ms));
}

backup_reply<restore_report> backup_restorer::restore(tenant_id user, restore_wish wish, int deadline_ms) {
  auto job = new_uuid_v4();
  const auto running = join_restore(user, std::move(wish), std::move(job), false);
  if (!running) co_return running.error();
  if (const bool ended = co_await wait_for(**running, false, deadline_ms); !ended)
    co_return failure(ec::deadline_exceeded, "The restore is still running; repeat the request to keep waiting for it");
  const std::lock_guard guard(lock_);
  if (const auto now = restores_.find(user); now != restores_.end() && now->second == *running) restores_.erase(now);
  co_return *(*running)->outcome;
}

backup_reply<backup_job> backup_restorer::begin_restore(tenant_id user, restore_wish wish, std::string request_key, int deadline_ms) {
  if (!request_key.empty()) request_key += " restore";  // a backup may have the same key
  auto id = job_id_of(user, request_key);
  if (auto known = co_await journal_.find_job(user, id)) co_return known;
  co_return co_await start(user, std::move(wish), std::move(id), true, deadline_ms);
}

backup_reply<backup_job> backup_restorer::start(tenant_id user, restore_wish wish, std::string id, bool detached, int deadline_ms) {
  const auto running = join_restore(user, std::move(wish), std::move(id), detached);
  if (!running) co_return running.error();
  if (const bool known = co_await wait_for(**running, true, deadline_ms); !known)
    co_return failure(ec::deadline_exceeded, "The restore is waiting for another backup or restore of this tenant; repeat the request to keep waiting");
  {
    const std::lock_guard guard(lock_);
    if (!(*running)->begun) co_return (*running)->outcome->error();
  }
  co_return co_await journal_.find_job(user, (*running)->job);
}

boost::asio::awaitable<void> backup_restorer::run_restore(tenant_id user, std::shared_ptr<running_restore> running) {
  result<restore_report> outcome = backup_slot_taken();
  const auto claimed = co_await with_.jobs.claim(backup_slot(user), backup_slot_patience, running->job);
  const auto who = co_await with_.grants.grant(user);
  if (claimed && !who) outcome = who.error();
  if (claimed && who) {
    running->begun_ms = with_.node.time.unix_ms();
    job_body attempt = [this, running, who = *who](durable_job& job) -> backup_reply<void> {
      backup_work mine{job, who};
      auto report = co_await carry_out(who.tenant(), *running, mine);
      co_return set_output(job, std::move(report));
    };
    const auto job = with_.jobs.run(claimed, std::move(attempt));
    outcome = co_await output_of<restore_report>(job, no_timeout);
  }
  const bool suspended = !outcome && claimed && claimed->suspended();
  if (!outcome && !suspended)
    log_event(log_level::warn, "backups", "a backup was not restored",
              {{"tenant", to_string(user)}, {"why", outcome.error().message}, {"detail", outcome.error().log_text}});
  const std::lock_guard guard(lock_);
  running->outcome = std::move(outcome);
  running->ended_us = with_.node.time.steady_us();
  changed_.notify();
  if (const auto now = restores_.find(user); (running->alone || suspended) && now != restores_.end() && now->second == running) restores_.erase(now);
}

backup_reply<restore_report> backup_restorer::carry_out(tenant_id user, running_restore& running, backup_work& mine) {
  const auto& wish = running.wish;
  auto from = co_await find_saved(mine.who, wish, mine.stop);
  if (!from) co_return from.error();
  backup_job job{.id = running.job, .user = user, .kind = backup_job_kind::restore, .backup_id = wish.backup_id, .collections = from->collections};
  job.begun_ms = running.begun_ms;
  job.points = from->points;
  for (const auto& name : from->collections) {
    const bool wanted = !wish.collections || std::ranges::count(*wish.collections, name) != 0;
    if (wanted && !wish.suffix.empty() && !wish.rename.contains(name) && name != graph_collection_name) job.collections.push_back(name + wish.suffix);
  }
  for (const auto& [old, fresh] : wish.rename) job.collections.push_back(fresh);
  if (!wish.graph_as.empty()) job.collections.push_back(wish.graph_as);
  if (const auto begun = co_await journal_.begin_job(user, &job, mine); !begun) co_return begun.error();
  {
    const std::lock_guard guard(lock_);
    running.begun = true;
  }
  changed_.notify();
  auto report = co_await bring_all_back(user, *from, wish, mine);
  if (report && wish.backup_id.empty()) job.points = report->vectors;  // it was only known about
  if (!report && mine.run.interrupted()) co_return report;  // the next attempt drops what is staged
  mine.suspension = encode_suspended_job({job.id, job.begun_ms, wish, !running.alone});
  if (!report)
    if (const bool left = co_await journal_.leave_suspended(user, mine); left) co_return job_handed_over();
  const bool cancelled = !mine.run.commit_anyway() && mine.run.cancelled();
  if (cancelled) report = failure(ec::conflict, "The restore was cancelled");
  if (report)
    job.end_with(*report, with_.node.time.unix_ms());
  else
    job.end_with(report.error(), cancelled, with_.node.time.unix_ms());
  // Listed before it is sure that no other node leads the user: that one may build others.
  auto look = [this, &mine] { return abandoned_staging(with_.node.kv, with_.records, mine.who); };
  const auto left = co_await run_blocking(with_.node.rt, std::move(look));
  std::vector<operation> nothing;
  if (const auto own = co_await journal_.write_as(user, mine, std::move(nothing), false); !own || !left) co_return report;
  // What could not be dropped is still on record, and is dropped later.
  for (const auto& one : *left)
    if (const auto dropped = co_await with_.entries.drop(one); !dropped) co_return report;
  static_cast<void>(co_await journal_.end_job(user, std::nullopt, &job, &mine));
  co_return report;
}

/// Until all of them are built nothing has changed for anybody, and it can be given up.
backup_reply<restore_report> backup_restorer::bring_all_back(tenant_id user, saved_points& from, const restore_wish& wish, backup_work& mine) {
  if (from.prepare)
    if (const auto ready = co_await from.prepare(from); !ready) co_return ready.error();
  auto hashed = with_.bounds;
  hashed.hash = true;
  auto read = [&from, &hashed, watch = work_watch(mine.stop, &mine.points, &with_.pace)] { return contents_of(from.open(hashed), watch); };
  const auto saved = co_await with_.threads.run(user, from.bytes, std::move(read), mine.stop);
  if (!saved) co_return saved.error();
  const auto limits = co_await with_.limits.find(user);
  auto look = [this, &mine, &saved, &wish, &limits] { return plan(with_.node, mine.who, *saved, wish, limits.quota); };
  const auto targets = co_await run_blocking(with_.node.rt, std::move(look));
  if (!targets) co_return targets.error();

  auto open = [this, &from] { return from.open(with_.bounds); };
  const auto reader = co_await run_in(with_.node.rt, work_class::maintenance, user, std::move(open));
  if (!reader) co_return reader.error();
  const auto is_skipped = [](const target& to) { return to.wanted && to.stays; };
  std::vector<result<void>> done(saved->size());
  std::vector<std::optional<collection_record>> built(saved->size());
  std::map<std::size_t, snapshot_carrier> carriers;
  restore_report report;
  for (std::size_t i = 0; i < saved->size(); ++i) {
    const auto& to = (*targets)[i];
    const auto& one = (*saved)[i];
    if (to.wanted && to.name == graph_collection_name && !wish.suffix.empty()) {
      report.graph = co_await try_graph(**reader, one, mine);
    } else if (!to.wanted || is_skipped(to) || !one.problem.empty()) {
      done[i] = co_await with_.entries.pour(**reader, nullptr, work_watch(mine.stop, &mine.points));
      if (done[i] && to.wanted && !is_skipped(to)) done[i] = failure(ec::invalid_backup, one.problem);
    } else if (auto aside = co_await build(user, **reader, one, mine)) {
      if (wish.overwrite) {
        auto& carrier = carriers.try_emplace(i, with_, mine.who, mine.stop, *aside, to.name).first->second;
        done[i] = co_await carrier.catch_up();
      }
      if (done[i]) built[i] = std::move(*aside);
    } else {
      done[i] = aside.error();
    }
    if (const bool going = co_await mine.run.checkpoint(); !going) co_return failure(ec::shutting_down);
  }
  if (!mine.run.commit()) co_return failure(ec::shutting_down);

  report.backup_id = wish.backup_id;
  report.lsn = wish.lsn;
  for (std::size_t i = 0; i < saved->size(); ++i) {
    auto& to = (*targets)[i];
    const auto& one = (*saved)[i];
    if (built[i]) {
      // If another node has cleared the job away, the owner knows that it failed, and may have written to what is there.
      std::vector<operation> nothing;
      if (const auto own = co_await journal_.write_as(user, mine, std::move(nothing), false); !own) {
        for (std::size_t rest = i; rest < built.size(); ++rest)
          if (built[rest]) static_cast<void>(co_await with_.entries.drop(*built[rest]));
        co_return own.error();
      }
      const tenant_entries::belongings with{one.notes, one.ttl_seconds, to.aliases};
      auto swapping = wish.overwrite ? carriers.at(i).replace(with) : with_.entries.take_place(mine.who, *built[i], to.name, false, with);
      if (const auto taken = co_await std::move(swapping); !taken) done[i] = taken.error();
      if (done[i] && wish.overwrite) report.snapshots_kept += carriers.at(i).carried();
    }
    if (!done[i]) {
      report.errors.push_back(shown(to.name, done[i].error()));
    } else if (is_skipped(to)) {
      report.skipped.push_back(to.name);
    } else if (to.wanted) {
      report.restored.push_back(to.name);
      report.vectors += one.points;
    }
  }
  co_return report;
}

boost::asio::awaitable<graph_trial> backup_restorer::try_graph(archive_reader& reader, const archived_collection& saved, backup_work& mine) {
  if (!saved.problem.empty()) {
    static_cast<void>(co_await with_.entries.pour(reader, nullptr, work_watch(mine.stop, &mine.points)));
    co_return graph_trial{0, 0, saved.problem};
  }
  const auto staged = co_await build(mine.who.tenant(), reader, saved, mine);
  if (!staged) co_return graph_trial{0, 0, shown(saved.config.name, staged.error())};
  auto count = [this, &mine, &staged] { return staged_graph_header(with_.node.kv, mine.who, staged->id); };
  const auto header = co_await run_blocking(with_.node.rt, std::move(count));
  static_cast<void>(co_await with_.entries.drop(*staged));
  if (!header) co_return graph_trial{0, 0, shown(saved.config.name, header.error())};
  co_return graph_trial{header->nodes, header->relationships, ""};
}

backup_reply<collection_record> backup_restorer::build(tenant_id user, archive_reader& reader, const archived_collection& saved, backup_work& mine) {
  auto config = saved.config;
  auto aside = co_await with_.entries.build_aside(user, std::move(config));
  auto done = co_await with_.entries.pour(reader, aside ? &*aside : nullptr, work_watch(mine.stop, &mine.points));
  if (!aside) co_return aside;
  if (done) {
    // Requests go first, but how fast backups may read is nothing to somebody who waits for data.
    reading_pace own_pace(0, [&rt = with_.node.rt] { return has_no_core_left(rt); });
    auto compare = [this, &mine, &aside, &saved, watch = work_watch(mine.stop, &mine.points, &own_pace)]() -> result<void> {
      point_cursor points(with_.node.kv, mine.who, *aside);
      const bool native = !saved.merkle_root.empty();
      const auto there = native ? merkle_root_of(points, watch) : hash_content(points, watch);
      if (!there) return there.error();
      const bool same = there->first == saved.points && (there->second == (native ? saved.merkle_root : saved.sha256) || (!native && saved.sha256.empty()));
      if (!same) return failure(ec::invalid_backup, "The restored points differ from those in the backup: it contains a duplicate id");
      return saved.config.is_graph() ? check_graph(with_.node, mine, *aside, saved) : result<void>();
    };
    constexpr std::uint64_t small = 0;  // it waits for no other file
    done = co_await with_.threads.run(user, small, std::move(compare), mine.stop);
  }
  if (done) co_return aside;
  static_cast<void>(co_await with_.entries.drop(*aside));
  co_return done.error();
}

}  // namespace waggle
