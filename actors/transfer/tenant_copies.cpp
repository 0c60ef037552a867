#include "actors/transfer/tenant_copies.hpp"

#include <algorithm>
#include <map>

#include "actors/backup/staged_graph.hpp"
#include "actors/backup/whole_view.hpp"
#include "actors/client/refusal.hpp"
#include "actors/jobs/job_output.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/log.hpp"
#include "base/text_out.hpp"
#include "base/uuid.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
constexpr std::size_t collections_max = 20'000;
constexpr std::chrono::seconds beat_every{1};
constexpr std::int64_t kept_ms = 600'000;  ///< an outcome, for whoever asks again

bool is_done(const collection_move& move) { return move.status != move_status::pending && move.status != move_status::in_progress; }

struct target_state {
  std::map<std::string, std::string> names;  ///< also aliases, each with the name of its collection
  std::map<std::string, growth> sizes;       ///< by the collection's name
  usage_mark account;
};

result<target_state> state_of(const node_services& node, const tenant_context& target) {
  const auto view = tenant_view::take(node.kv, target, node.time.unix_ms());
  if (!view) return view.error();
  const auto account = load_account(write_overlay(node.kv), target.tenant());
  if (!account) return account.error();
  target_state out;
  if (*account) out.account = (*account)->now;
  for (const auto& one : view->collections()) {
    const auto& config = one.record.config;
    if (!is_empty_graph(config, one.points)) out.names.emplace(config.name, config.name);
    for (const auto& alias : one.record.aliases) out.names.emplace(alias, config.name);
    out.sizes.emplace(config.name, growth_by(config, one.points, one.bytes));
  }
  return out;
}

/// One name that the target has already keeps a collection out, unless it belongs to the collection that is overwritten.
std::string taken_name(const collection_record& source, const std::map<std::string, std::string>& names, bool overwrite) {
  const auto is_taken = [&](const std::string& name) {
    const auto holder = names.find(name);
    return holder != names.end() && !(overwrite && holder->second == source.config.name);
  };
  if (is_taken(source.config.name)) return source.config.name;
  const auto alias = std::ranges::find_if(source.aliases, is_taken);
  return alias == source.aliases.end() ? "" : *alias;
}

/// The time.
std::string name_at(std::int64_t now_ms) {
  auto name = format_rfc3339(now_ms);
  std::erase(name, ':');
  return name;
}

result<std::vector<collection_move>> moves_for(const node_services& node, const tenant_context& from, const std::optional<tenant_context>& to,
                                               const quota_limits& limits, bool overwrite) {
  const auto view = tenant_view::take(node.kv, from, node.time.unix_ms());
  if (!view) return view.error();
  if (view->collections().size() > collections_max) return failure(ec::payload_too_large, "The tenant has more than 20000 collections, the limit of one clone, transfer or export");
  auto target = to ? state_of(node, *to) : result<target_state>(target_state());
  if (!target) return target.error();
  std::vector<collection_move> moves;
  for (const auto& source : view->collections()) {
    auto& move = moves.emplace_back();
    move.source = source.record.id;
    move.name = source.record.config.name;
    move.from = from.tenant();
    if (to) move.owner = to->tenant();
    move.points = source.points;
    if (const auto taken = taken_name(source.record, target->names, overwrite); !taken.empty()) {
      move.status = move_status::skipped;
      move.error = text_of(failure(ec::collection_already_exists, "The target tenant already has a collection '" + taken + "'"));
      continue;
    }
    auto& account = target->account;
    const auto more = growth_by(source.record.config, source.points, source.bytes);
    const auto less = overwrite ? target->sizes[move.name] : growth();
    if (auto room = check_room(limits, account, more, less); !room) return room.error();
    account.collections += more.collections - less.collections;
    account.points += more.points - less.points;
    account.bytes += more.bytes - less.bytes;
  }
  return moves;
}

operation put(const std::string& space, const collection_move& move) {
  return put_record_op{space, move_key(move.source), encode_move(move), std::nullopt};
}
}  // namespace

std::string text_of(const failure& why) {
  return std::string(info(why.code).name) + ": " + why.message;
}

tenant_copies::tenant_copies(parts with)
    : with_(std::move(with)),
      ended_(with_.metrics.family(metric_kind::counter, "waggle_tenant_copies_total", "Finished clones, transfers and exports of tenants",
                                  {"type", "result"})),
      entries_(with_.node, with_.book, with_.limits, with_.jobs.stop_flag()) {
  export_folder::remove_unfinished(with_.exports);  // before anybody can ask for one
}

// ---- what is written down ---------------------------------------------------------------------------------------------

tenant_copies::reply<std::optional<copy_job>> tenant_copies::load(tenant_id from) {
  auto read = [this, from]() -> result<std::optional<copy_job>> {
    const auto jobs = with_.records.read(copy_jobs_space);
    if (!jobs) return jobs.error();
    const auto own = std::ranges::find(*jobs, to_string(from), &record_change::key);
    if (own == jobs->end()) return std::optional<copy_job>();
    auto job = decode_copy_job(*own->value);
    if (!job) return job.error();
    job->version = own->version;
    const auto moves = with_.records.read(copy_moves_space(from));
    if (!moves) return moves.error();
    for (const auto& record : *moves) {
      auto move = decode_move(*record.value);
      if (!move) return move.error();
      move->from = from;
      job->moves.push_back(std::move(*move));
    }
    std::ranges::sort(job->moves, {}, &collection_move::name);
    return std::optional(std::move(*job));
  };
  co_return co_await run_blocking(with_.node.rt, std::move(read));
}

/// CONFLICT when somebody else has written it since.
tenant_copies::reply<void> tenant_copies::write_down(const copy_job& job, bool moves) {
  put_record_op own{std::string(copy_jobs_space), to_string(job.from), encode_copy_job(job), job.version};
  std::vector<operation> changes{std::move(own)};
  if (moves)
    for (const auto& move : job.moves) changes.push_back(put(copy_moves_space(job.from), move));
  co_return co_await with_.records.write(std::move(changes), job.version == 0);
}

tenant_copies::reply<void> tenant_copies::write_moves(const copy_job& job) {
  std::vector<operation> changes;
  for (const auto& move : job.moves) changes.push_back(put(copy_moves_space(job.from), move));
  co_return co_await with_.records.write(std::move(changes), false);
}

tenant_copies::reply<void> tenant_copies::forget(const copy_job& job) {
  // The put is there for its version: a newer job is not forgotten.
  put_record_op same{std::string(copy_jobs_space), to_string(job.from), encode_copy_job(job), job.version};
  std::vector<operation> changes{std::move(same)};
  changes.emplace_back(erase_record_op{std::string(copy_jobs_space), to_string(job.from)});
  for (const auto& move : job.moves) changes.emplace_back(erase_record_op{copy_moves_space(job.from), move_key(move.source)});
  co_return co_await with_.records.write(std::move(changes), false);
}

// ---- asking -----------------------------------------------------------------------------------------------------------

tenant_copies::reply<copy_job> tenant_copies::plan(tenant_id from, copy_wish wish) {
  if (wish.kind != copy_kind::files && with_.book.groups().home_of(wish.target).status->elsewhere) {
    const auto here = std::to_string(with_.node.place.member);
    co_return failure(ec::conflict, "The two tenants' data are on different nodes: `wagglectl move " + to_string(wish.target) + " --to " + here +
                                        "` brings them together; then retry");
  }
  const auto source = co_await with_.grants.grant(from);
  if (!source) co_return source.error();
  std::optional<tenant_context> target;
  tenant_limits limits;
  if (wish.kind != copy_kind::files) {
    const auto granted = co_await with_.grants.grant(wish.target);
    if (!granted) co_return granted.error();
    target = *granted;
    limits = co_await with_.limits.find(wish.target);
    // This node may only follow the target's group, and must not plan with names or quota that were freed before the request.
    const auto& groups = with_.book.groups();
    const auto& home = groups.home_of(wish.target);
    const auto is_current = [&groups, &home, asked_us = with_.node.time.steady_us()] { return groups.leads(home) || home.status->fresh_us >= asked_us; };
    auto waiting = home.status->progressed.wait(is_current, std::chrono::seconds(10));
    co_await std::move(waiting);
    if (!is_current()) co_return failure(ec::not_ready, "This node's replica of the target tenant lags; retry");
  }
  auto look = [this, &source, &target, &limits, &wish] { return moves_for(with_.node, *source, target, limits.quota, wish.overwrite); };
  auto moves = co_await run_blocking(with_.node.rt, std::move(look));
  if (!moves) co_return moves.error();
  copy_job job;
  job.id = new_uuid_v4();
  job.from = from;
  job.wish = wish;
  job.from_erasures = with_.standings.find(from).standing.deletions;
  job.target_erasures = with_.standings.find(wish.target).standing.deletions;
  job.started_ms = with_.node.time.unix_ms();
  job.moves = std::move(*moves);
  if (wish.kind == copy_kind::files) {
    job.directory = wish.directory.empty() ? name_at(job.started_ms) : wish.directory;
    auto there = [path = directory_of(job)] { return std::filesystem::exists(path); };
    const auto taken = co_await run_blocking(with_.node.rt, std::move(there));
    if (!taken) co_return taken.error();
    if (*taken) co_return failure(ec::conflict, "An export with that name exists; choose another export_path");
  }
  co_return job;
}

tenant_copies::reply<copy_job> tenant_copies::begin(tenant_id from, const copy_wish& wish) {
  auto there = co_await load(from);
  if (!there) co_return there.error();
  if (*there && (*there)->wish == wish) co_return std::move(**there);
  if (*there && (*there)->ended_ms == 0) {
    failure busy(ec::conflict, "Another job is running on this tenant: " + std::string(name_of((*there)->wish.kind)));
    busy.retry_after_seconds = 1;
    co_return busy;
  }
  // An outcome that nobody came for is no hindrance.
  if (*there)
    if (const auto gone = co_await forget(**there); !gone) co_return gone.error();
  auto job = co_await plan(from, wish);
  if (!job) co_return job.error();
  if (const auto written = co_await write_down(*job, true); !written) co_return written.error();
  there = co_await load(from);
  if (!there) co_return there.error();
  if (!*there) co_return failure(ec::conflict);
  co_return std::move(**there);
}

tenant_copies::reply<copy_job> tenant_copies::run(tenant_id from, copy_wish wish, int deadline_ms) {
  const auto until_us = with_.node.time.steady_us() + std::int64_t{1000} * deadline_ms;
  auto job = co_await begin(from, wish);
  if (!job) co_return job.error();
  if (job->ended_ms == 0) {
    const auto mine = with_.jobs.join_or_run({job_class::copy, from}, body_);
    const wait_time left(until_us - with_.node.time.steady_us());
    constexpr auto still_running = "The job is still running; repeat the request to keep waiting for it";
    const auto id = job->id;
    job = co_await output_of<copy_job>(mine, left, still_running);
    // The next leader continues it. An export's files will be on that node, which has to answer itself.
    while (!job && job.error().code == ec::no_quorum && wish.kind != copy_kind::files && !with_.book.groups().leads(from)) {
      if (with_.node.time.steady_us() >= until_us) co_return failure(ec::deadline_exceeded, still_running);
      co_await sleep_for(std::chrono::milliseconds(50));
      auto recorded = co_await load(from);
      if (!recorded || !*recorded || (*recorded)->id != id) break;
      if ((*recorded)->ended_ms != 0) job = std::move(**recorded);
    }
    if (!job) co_return job.error();
  }
  const auto gone = co_await forget(*job);
  if (!gone && gone.error().code != ec::conflict) co_return gone.error();  // somebody else has heard of it, too
  co_return job;
}

// ---- working ----------------------------------------------------------------------------------------------------------

tenant_copies::reply<void> tenant_copies::run_job(durable_job& attempt) {
  auto done = co_await run_to_the_end(attempt);
  if (!done && !attempt.stopped())
    log_event(log_level::warn, "tenants", "a tenant was not copied to the end; it goes on by itself",
              {{"tenant", to_string(attempt.slot.owner)}, {"why", done.error().message}, {"detail", done.error().log_text}});
  co_return set_output(attempt, std::move(done));
}

tenant_copies::reply<copy_job> tenant_copies::run_to_the_end(durable_job& attempt) {
  const auto from = attempt.slot.owner;
  // As it is now: another one may have ended since somebody looked.
  auto job = co_await load(from);
  if (!job) co_return job.error();
  if (!*job) co_return failure(ec::conflict, "The job has just ended; retry");
  if ((*job)->ended_ms == 0) {
    // While a tenant is being erased this fails, and a later attempt ends the job.
    const auto who = co_await with_.grants.grant(from);
    if (!who) co_return who.error();
    const bool files = (*job)->wish.kind == copy_kind::files;
    result<void> done;
    if (files)
      done = co_await export_all(attempt, *who, **job);
    else
      done = co_await copy_all(attempt, *who, **job);
    if (!done) co_return done.error();
  }
  job = co_await load(from);
  if (!job) co_return job.error();
  if (!*job) co_return failure(ec::conflict, "The job has just ended; retry");
  co_return std::move(**job);
}

result<void> tenant_copies::may_go_on(const durable_job& attempt, const copy_job& job) const {
  if (attempt.stopped()) return failure(ec::shutting_down);
  // Whoever leads the source works; the next one goes on with what is written down.
  if (!with_.book.groups().leads(job.from)) return failure(ec::no_quorum, "The tenant's leader has changed; repeat the request to resume the job");
  for (const auto& [tenant, erasures] : {std::pair(job.from, job.from_erasures), std::pair(job.wish.target, job.target_erasures)}) {
    const auto standing = with_.standings.find(tenant).standing;
    if (standing.state == tenant_state::deleting || standing.deletions != erasures)
      return failure(ec::tenant_not_found, "The source or target tenant was erased during the job");
  }
  if (job.wish.kind != copy_kind::files && with_.book.groups().home_of(job.wish.target).status->elsewhere)
    return failure(ec::no_quorum, "The source tenant's leader no longer has the target tenant's data; the job resumes when `wagglectl move` has put both on one node");
  return {};
}

tenant_copies::reply<void> tenant_copies::finish(copy_job& job) {
  job.ended_ms = with_.node.time.unix_ms();
  const bool all = std::ranges::all_of(job.moves, [](const auto& move) { return move.status == move_status::completed; });
  ended_.counter({name_of(job.wish.kind), all ? "complete" : "incomplete"}).add();
  with_.ended(job);
  co_return co_await write_down(job, false);
}

tenant_copies::reply<void> tenant_copies::copy_all(durable_job& attempt, tenant_context from, copy_job& job) {
  const auto to = co_await with_.grants.grant(job.wish.target);
  if (!to) co_return to.error();
  collection_copier copier(with_.node, entries_, attempt, from, *to);
  // What changes hands is compared with what it was: points that end meanwhile end with their new owner.
  std::shared_ptr<void> spared;
  if (job.wish.delete_source) spared = with_.ending.spare(job.from);
  // All of them as they are now, whatever is written meanwhile. What changes hands does so one by one, as it is then.
  result<tenant_view> view = tenant_view();
  if (!job.wish.delete_source) view = co_await take_whole_view(with_.node, from, with_.node.time.unix_ms());
  if (!view && is_about_the_node(view.error().code)) co_return view.error();
  for (auto& move : job.moves) {
    if (is_done(move)) continue;
    if (!view) {
      move.status = move_status::failed;
      move.error = text_of(view.error());
      continue;
    }
    const auto copied = co_await copy_one(attempt, copier, job, *view, move);
    if (!copied) co_return copied.error();
  }
  if (!view)
    if (const auto written = co_await write_moves(job); !written) co_return written;
  co_return co_await finish(job);
}

/// A failure of the node ends this try. What goes wrong with one collection is written down, and the others go on.
tenant_copies::reply<void> tenant_copies::copy_one(durable_job& attempt, collection_copier& copier, const copy_job& job, const tenant_view& view,
                                                   collection_move& move) {
  const auto note = [this](const collection_move& now) -> reply<void> {
    std::vector<operation> changes;
    changes.push_back(put(copy_moves_space(now.from), now));
    co_return co_await with_.records.write(std::move(changes), false);
  };
  const collection_copier::employer me{note, [this, &attempt, &job] { return may_go_on(attempt, job); }, archive_, job.wish.overwrite};
  if (const auto may = may_go_on(attempt, job); !may && is_about_the_node(may.error().code)) co_return may;
  move.status = move_status::in_progress;
  result<void> done;
  if (job.wish.delete_source) {
    done = co_await copier.hand_over(move, me);
    move.source_deleted = done.has_value();
  } else {
    const auto there = co_await copier.is_in_place(move);
    const auto source = std::ranges::find(view.collections(), move.source, [](const viewed_collection& one) { return one.record.id; });
    if (!there)
      done = there.error();
    else if (!*there && source == view.collections().end())
      done = failure(ec::collection_not_found, "The source collection was deleted");
    else if (!*there)
      done = co_await copier.copy(view, source->record, move, me);
  }
  if (!done && is_about_the_node(done.error().code)) co_return done;
  move.status = done ? move_status::completed : move_status::failed;
  if (!done && done.error().code == ec::collection_already_exists) move.status = move_status::skipped;
  if (!done) move.error = text_of(done.error());
  co_return co_await note(move);
}

// ---- going on ---------------------------------------------------------------------------------------------------------

void tenant_copies::start() {
  with_.jobs.resume(job_class::copy, beat_every, [this] { return look_after_jobs(); }, body_);
}

/// Those that a node has left which died or leads the tenant no more; and outcomes that nobody came for.
boost::asio::awaitable<std::vector<tenant_id>> tenant_copies::look_after_jobs() {
  std::vector<tenant_id> unfinished;
  auto read = [this] { return with_.records.read(copy_jobs_space); };
  const auto jobs = co_await run_blocking(with_.node.rt, std::move(read));
  if (!jobs) co_return unfinished;
  for (const auto& record : *jobs) {
    tenant_id from;
    if (!parse_uuid(record.key, from.bytes) || !with_.book.groups().leads(from)) continue;
    const auto job = co_await load(from);
    if (!job || !*job) continue;
    if ((*job)->ended_ms == 0)
      unfinished.push_back(from);
    else if ((*job)->ended_ms + kept_ms < with_.node.time.unix_ms())
      static_cast<void>(co_await forget(**job));
  }
  co_return unfinished;
}

}  // namespace waggle
