#include "actors/sharding/spread_collections.hpp"

#include "actors/data/collection_reader.hpp"
#include "actors/protocol/account_board.hpp"
#include "base/log.hpp"
#include "storage/apply/deleted_collection.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/history.hpp"
#include "storage/apply/write_overlay.hpp"

namespace waggle {
namespace {
using phase = spread_state::phase;
constexpr std::int64_t round_us = 1'000'000, after_failure_us = 10'000'000, catch_up_us_max = 2'000'000;
/// Requests that opened a collection before it was spread have ended by then.
constexpr std::int64_t sweep_after_ms = limits::ask_deadline_ms_max + 5000;

counter_cell& spread_that(metric_registry& metrics, std::string_view ended) {
  return metrics.family(metric_kind::counter, "waggle_collections_spread_total", "Collections that this node distributed over replication groups", {"result"}).counter({ended});
}
}  // namespace

spread_collections::spread_collections(parts with)
    : with_(std::move(with)),
      host_({with_.node, with_.db, with_.book, with_.lines, with_.qdrant}),
      calls_(with_.book.groups(), with_.lines, host_, tasks_, with_.metrics),
      lines_(with_.node.rt, calls_),
      writer_(with_.node, with_.book, calls_, with_.metrics),
      retention_(with_.node, calls_, with_.keeps_history),
      spreader_(with_.node, with_.db, with_.book.groups(), calls_, lines_, writer_, retention_),
      completed_(spread_that(with_.metrics, "completed")),
      failed_(spread_that(with_.metrics, "failed")) {}

void spread_collections::start() {
  tasks_.supervise([this] { return run(); });
  tasks_.every(wait_time(round_us), [this] {
    host_.forget_old_pins();
    return lines_.tend_pins();
  });
}

void spread_collections::stop() {
  tasks_.cancel();
  lines_.stop();
}

// ---- for requests -------------------------------------------------------------------------------------------------------

spread_collections::reply<bool> spread_collections::flush(call_context& scope, const collection_record& of) {
  std::vector<shard_call> calls;
  for (std::uint32_t s = 0; s < of.config.shard_count; ++s) calls.push_back(call_to(shard_call::kind::flush, of, s));
  const auto replies = co_await calls_.call_all(std::move(calls), scope.deadline_us());
  if (const auto asked = unless_failed(replies); !asked) co_return asked.error();
  co_return std::ranges::all_of(replies, [](const auto& one) { return one->number != 0; });
}

boost::asio::awaitable<void> spread_collections::made(call_context& scope, const collection_record& record) {
  if (record.config.shard_count == 1 || !may_spread() || with_.stays_at_home(record)) co_return;
  // Nobody's request waits for a group that nobody leads.
  const auto job = start_spreading(scope.who(), record, record.config.shard_count);
  const wait_time timeout(std::min<std::int64_t>(catch_up_us_max, std::int64_t{500} * scope.deadline_ms()));
  co_await job->wait(timeout);
}

boost::asio::awaitable<void> spread_collections::changed(call_context& scope, const collection_record& record) {
  static_cast<void>(co_await writer_.catch_up(record, std::min(scope.deadline_us(), steady_now_us() + catch_up_us_max)));
}

spread_collections::reply<void> spread_collections::drop_all(tenant_context who) {
  const auto owner = who.tenant();
  auto read = [this, owner] { return spread_states_of(write_overlay(with_.node.kv), owner); };
  auto states = co_await run_blocking(with_.node.rt, std::move(read));
  if (!states) co_return states.error();
  for (auto& state : *states)
    if (const auto dropped = co_await spreader_.drop(owner, std::move(state)); !dropped) co_return dropped;
  co_return result<void>();
}

// ---- upkeep -------------------------------------------------------------------------------------------------------------

void spread_collections::take(const std::vector<catalog_change>& changes) {
  for (const auto& change : changes)
    if (change.record.config.shard_count > 1) note(change.record.owner);
}

void spread_collections::note(const tenant_id& tenant) {
  const std::lock_guard guard(lock_);
  noted_.insert(tenant);
}

bool spread_collections::is_resting(const tenant_id& tenant) {
  const std::lock_guard guard(lock_);
  std::erase_if(not_before_us_, [now_us = steady_now_us()](const auto& one) { return one.second <= now_us; });
  return not_before_us_.contains(tenant);
}

std::uint32_t spread_collections::shards_for(const spread_state& state) const {
  const auto shards = static_cast<std::uint32_t>(state.shards.size());
  holding total;
  for (const auto& shard : state.shards) total = total + holding{shard.told.counters.points, shard.told.counters.bytes};
  const bool splits = with_.split.exceeded(total, shards) && may_spread();
  return splits ? with_.split.shards_for(total, shards, with_.book.groups().size() - 1) : shards;
}

result<spread_collections::chores> spread_collections::find_chores(const tenant_context& who) const {
  const auto& tenant = who.tenant();
  const auto moment = with_.node.kv.snapshot(tenant);  // a collection that is restored meanwhile must be in one of the lists
  const write_overlay store(with_.node.kv, moment.get());
  const tenant_keyspace keys(who);
  auto states = spread_states_of(store, tenant);
  if (!states) return states.error();
  auto records = collections_of(store, keys);
  if (!records) return records.error();
  const auto past = load_history(store, tenant);
  if (!past) return past.error();
  const auto account = load_account(store, tenant);
  if (!account) return account.error();
  const std::uint64_t position = *account ? (*account)->now.position : 0;
  auto retention = retention_.plan_for(tenant, *states, *past);
  if (!retention) return retention.error();
  chores found{who, {}, {}, {}, std::move(*retention)};
  for (const auto& state : *states)
    if (!state.is_dropped || !state.answers_retries(*states, position, with_.node.request_ids, with_.node.time.unix_ms())) found.states.push_back(state);
  for (auto& record : *records) {
    if (record.spread) {
      const auto state = std::ranges::find(found.states, record.spread->first, &spread_state::first);
      if (state != found.states.end() && !with_.stays_at_home(record))
        if (const auto shards = shards_for(*state); shards > record.config.shard_count) found.to_spread.emplace_back(record, shards);
      found.spread.push_back(std::move(record));
      continue;
    }
    if (!may_spread() || record.offloaded() || with_.stays_at_home(record)) continue;
    const collection_reader reader(std::make_shared<const collection_record>(record), with_.node.kv, with_.node.time, {});
    const auto now = reader.summary();
    if (!now) return now.error();
    if (record.config.shard_count == 1 && !with_.split.exceeded({now->counters.points, now->counters.bytes}, 1)) continue;
    const auto shards = record.config.shard_count > 1 ? record.config.shard_count : with_.book.groups().size() - 1;
    found.to_spread.emplace_back(std::move(record), shards);
  }
  // Until they are purged, their shards report, and the fence of an aborted resharding has to be lifted.
  auto deleted = deleted_collections_of(store, tenant);
  if (!deleted) return deleted.error();
  for (auto& one : *deleted)
    if (one.record.spread) found.spread.push_back(std::move(one.record));
  return found;
}

spread_collections::reply<void> spread_collections::find_tenants() {
  std::vector<tenant_id> led;
  auto list = [&] {
    return visit_accounts(with_.node.kv, std::nullopt, [&](const tenant_id& tenant, const tenant_record& account) {
      if (with_.book.groups().leads(tenant) && (account.annexes != 0 || (account.now.collections != 0 && may_spread()))) led.push_back(tenant);
      return !calls_.stopping();
    });
  };
  if (const auto listed = co_await run_in(with_.node.rt, work_class::maintenance, tenant_id{}, std::move(list)); !listed) co_return listed;
  for (const auto& tenant : led) {
    if (calls_.stopping()) break;
    const auto found = co_await load_chores(tenant);
    if (!found || !found->states.empty() || !found->to_spread.empty()) note(tenant);
  }
  co_return result<void>();
}

spread_collections::reply<spread_collections::chores> spread_collections::load_chores(tenant_id tenant) const {
  const auto who = co_await with_.grants.grant(tenant);
  if (!who) co_return who.error();
  auto look = [&] { return find_chores(*who); };
  co_return co_await run_blocking(with_.node.rt, std::move(look));
}

/// Another number when this node leads others, or may do more for them.
std::uint64_t spread_collections::leadership() const {
  const auto& groups = with_.book.groups();
  std::uint64_t number = 2 * groups.homes_version().value_or(0) + may_spread();
  for (const auto& group : groups) number = number * 1'000'003 + (group.status->leads ? group.status->term.load() : 0);
  return number;
}

boost::asio::awaitable<void> spread_collections::run() {
  constexpr std::int64_t rest_per_round = 10, rest_us_max = 30'000'000;
  std::optional<std::uint64_t> scanned_for;  // A restart scans again, and so finds the tenants of the round that failed.
  while (!calls_.stopping()) {
    if (const auto now = leadership(); now != scanned_for && with_.book.groups().size() > 2) {
      if (const auto found = co_await find_tenants()) scanned_for = now;
    }
    std::set<tenant_id> tenants;
    {
      const std::lock_guard guard(lock_);
      tenants.swap(noted_);
    }
    with_.node.accounts.each([&](const tenant_id& tenant, const tenant_record& account) {
      if (with_.split.exceeded({account.now.points, account.now.bytes}, 1)) tenants.insert(tenant);
    });
    const auto began_us = steady_now_us();
    for (const auto& tenant : tenants) {
      if (calls_.stopping() || !with_.book.groups().leads(tenant)) continue;
      if (with_.is_left_alone(tenant) || co_await tend(tenant)) note(tenant);
    }
    // A new leader may have a fence to lift, and writes wait for that.
    const auto until_us = steady_now_us() + std::min(rest_per_round * (steady_now_us() - began_us), rest_us_max);
    do {
      co_await tasks_.sleep(wait_time(round_us));
    } while (steady_now_us() < until_us && !calls_.stopping() && leadership() == scanned_for);
  }
}

boost::asio::awaitable<bool> spread_collections::tend(tenant_id tenant) {
  auto found = co_await load_chores(tenant);
  if (!found) co_return true;
  // What fails is found again in the next round.
  for (const auto& state : found->states) {
    if (state.now == phase::retired || (state.now == phase::filling && !with_.jobs.find({job_class::resharding, tenant, state.collection}))) {
      // Requests that opened the collection before it was resharded still read the old shards.
      const auto replaces_it = [&](const spread_state& next) { return next.collection == state.collection && next.now == phase::serving && next.has_old_points; };
      if (state.kept_until != 0 && std::ranges::any_of(found->states, replaces_it)) continue;
      if (found->retention.needed.contains(state.first)) {
        co_await retention_.archive(tenant, state);
        continue;
      }
      const auto record = std::ranges::find(found->spread, state.collection, &collection_record::id);
      const bool aborted = record != found->spread.end() && state.shards_before != 0 && state.first > record->spread->first;
      const collection_record* fenced = aborted ? &*record : nullptr;
      static_cast<void>(co_await spreader_.drop(tenant, state, fenced));
    } else if (state.has_old_points && std::abs(with_.node.time.unix_ms() - state.since_ms) > sweep_after_ms) {
      spread_step sweep{spread_step::kind::sweep, state.first};
      static_cast<void>(co_await writer_.take_step(tenant, std::move(sweep), steady_now_us() + catch_up_us_max));
    }
  }
  co_await retention_.run(tenant, found->retention);
  for (const auto& record : found->spread) static_cast<void>(co_await writer_.catch_up(record, steady_now_us() + catch_up_us_max));
  // One at a time: it is as much work as writing the collection was.
  if (found->retention.allows_split && !found->to_spread.empty() && (!last_job_ || last_job_->outcome().has_value()) && !is_resting(tenant)) {
    // In turns, so that one which keeps failing does not block the tenant's others.
    const auto& next = found->to_spread[turn_++ % found->to_spread.size()];
    last_job_ = start_spreading(found->who, next.first, next.second);
  }
  co_return !found->states.empty() || !found->to_spread.empty();
}

job_handle spread_collections::start_spreading(const tenant_context& who, const collection_record& record, std::uint32_t shards) {
  return with_.jobs.join_or_run({job_class::resharding, record.owner, record.id}, [this, who, record, shards](durable_job&) { return spread(who, record, shards); });
}

spread_collections::reply<void> spread_collections::spread(tenant_context who, collection_record record, std::uint32_t shards) {
  const auto done = co_await spreader_.spread(who, record, shards);
  (done ? completed_ : failed_).add();
  log_event(done ? log_level::info : log_level::warn, "cluster", done ? "a collection was spread over groups" : "a collection was not spread over groups",
            {{"tenant", to_string(record.owner)}, {"collection", to_string(record.id)}, {"shards", shards}, {"why", done ? "" : done.error().message + " " + done.error().log_text}});
  const std::lock_guard guard(lock_);
  if (!done) not_before_us_[record.owner] = steady_now_us() + after_failure_us;
  noted_.insert(record.owner);
  co_return done;
}

}  // namespace waggle
