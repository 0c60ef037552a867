#include "actors/offload/offload_sweeper.hpp"

#include <algorithm>

#include "storage/apply/account.hpp"
#include "storage/apply/offloaded_share.hpp"
#include "storage/apply/write_overlay.hpp"

namespace waggle {
namespace {
constexpr std::int64_t sweep_pause_us = 1'000'000, sweep_turn_us = 5'000'000;
/// A deposed leader may complete its upload after the object was deleted. So it is deleted again after this time.
constexpr std::int64_t abandoned_grace_ms = 3'600'000;
}  // namespace

offload_sweeper::offload_sweeper(parts given, metric_registry& metrics)
    : parts_(std::move(given)),
      with_(parts_.with),
      leases_(with_, parts_.retention_ms),
      tenants_(
          metrics.gauge("waggle_offloaded_tenants", "Tenants that this node leads with a collection in the bucket")),
      blocked_(metrics.gauge("waggle_offload_blocked_tenants",
                             "Idle tenants that this node leads with a collection that cannot be offloaded")),
      garbage_(metrics.gauge("waggle_offload_garbage_objects", "Objects in the bucket that are due to be deleted")),
      bytes_(metrics.family(metric_kind::gauge, "waggle_offloaded_bytes",
                            "Billed bytes of this node's offloaded collections, and the size of their objects",
                            {"kind"})) {}

boost::asio::awaitable<void> offload_sweeper::run() {
  constexpr std::int64_t rest_per_scan = 20, retry_us = 10'000'000;
  auto& node = with_.node;
  auto clean = [this] { delete_fetched_files(); };
  static_cast<void>(co_await run_in(node.rt, work_class::maintenance, tenant_id(), clean));
  for (std::int64_t pause_us = sweep_pause_us; !with_.stopping;) {
    if (const bool goes_on = co_await with_.tasks.sleep(wait_time(pause_us)); !goes_on) co_return;
    const auto began_us = node.time.steady_us();
    auto look = [this] { return scan(); };
    const auto lines = co_await run_in(node.rt, work_class::maintenance, tenant_id(), look);
    pause_us = std::max(sweep_pause_us, rest_per_scan * (node.time.steady_us() - began_us));
    if (!lines) continue;
    forget_all_but(*lines);
    show(*lines);
    const auto until_us = node.time.steady_us() + sweep_turn_us;
    for (const auto& line : *lines) {
      for (const auto& object : line.account.objects) {
        const auto now_us = node.time.steady_us();
        if (now_us > until_us || with_.stopping || now_us < retry_at_us_[object.id]) continue;
        const auto tended = co_await tend(line, object);
        if (!tended) retry_at_us_[object.id] = node.time.steady_us() + retry_us;
      }
    }
    co_await offload_idle(*lines);
    if (node.time.steady_us() > until_us) pause_us = sweep_pause_us;
  }
}

result<std::vector<offload_sweeper::tenant_line>> offload_sweeper::scan() {
  const auto idle_since_ms = with_.node.time.unix_ms() - parts_.idle_ms;
  std::vector<tenant_line> lines;
  const auto visit = [&](const tenant_id& owner, const tenant_record& account) {
    delete_local_files(owner, account);
    const bool is_idle = parts_.idle_ms != 0 && account.now.time_ms <= idle_since_ms &&
                         account.now.points + account.now.graph.nodes > offloaded_share(account).points;
    if (!owner.is_nil() && (is_idle || !account.objects.empty()) && with_.leads(owner))
      lines.push_back({owner, account, is_idle});
    return !with_.stopping;
  };
  if (auto visited = visit_accounts(with_.node.kv, std::nullopt, visit); !visited) return visited.error();
  return lines;
}

void offload_sweeper::delete_local_files(const tenant_id& owner, const tenant_record& account) const {
  for (const auto& object : account.objects) {
    if (object.state != object_state::live) continue;
    const auto directory = shard_directory(with_.node, {owner, object.collection, shard_id()}).parent_path();
    std::error_code ignored;
    if (std::filesystem::exists(directory, ignored)) std::filesystem::remove_all(directory, ignored);
  }
}

void offload_sweeper::delete_fetched_files() const {
  std::error_code failed, ignored;
  for (std::filesystem::directory_iterator tenant(with_.node.data_dir, failed), end; !failed && tenant != end;
       tenant.increment(failed)) {
    for (const auto& one : std::filesystem::directory_iterator(fetched_collection::root(tenant->path()), ignored))
      if (fetched_collection::is_left_over(one.path())) std::filesystem::remove_all(one.path(), ignored);
  }
}

void offload_sweeper::forget_all_but(const std::vector<tenant_line>& lines) {
  std::set<object_id> objects;
  std::set<tenant_id> idle;
  for (const auto& line : lines) {
    if (line.is_idle) idle.insert(line.owner);
    for (const auto& object : line.account.objects) objects.insert(object.id);
  }
  const auto is_gone = [&objects](const auto& one) { return !objects.contains(one.first); };
  std::erase_if(next_expiry_ms_, is_gone);
  std::erase_if(retry_at_us_, is_gone);
  leases_.forget_all_but(objects);
  std::erase_if(deleted_once_, [&objects](const object_id& id) { return !objects.contains(id); });
  std::erase_if(attempts_, [&idle](const auto& one) { return !idle.contains(one.first); });
}

void offload_sweeper::show(const std::vector<tenant_line>& lines) {
  std::uint64_t tenants = 0, billed = 0, stored = 0, garbage = 0;
  for (const auto& line : lines) {
    const auto share = offloaded_share(line.account);
    tenants += share.points != 0 ? 1 : 0;
    billed += share.bytes;
    for (const auto& object : line.account.objects) {
      stored += object.is_garbage() ? 0 : object.object_bytes;
      const bool is_due = object.is_garbage() && (is_erased(line.owner, object) || !leases_.is_kept(object));
      garbage += is_due && !deleted_once_.contains(object.id) ? 1 : 0;
    }
  }
  const auto is_blocked = [](const auto& one) {
    const auto outcome = one.second.job->outcome();
    return outcome && (!*outcome || std::any_cast<bool>(one.second.job->output));
  };
  tenants_.set(static_cast<double>(tenants));
  blocked_.set(static_cast<double>(std::ranges::count_if(attempts_, is_blocked)));
  garbage_.set(static_cast<double>(garbage));
  bytes_.gauge({"billed"}).set(static_cast<double>(billed));
  bytes_.gauge({"objects"}).set(static_cast<double>(stored));
}

offload_reply<void> offload_sweeper::tend(const tenant_line& line, const bucket_object& object) {
  const auto owner = line.owner;
  if (object.state == object_state::uploading) {
    if (with_.jobs.find({job_class::offload, owner})) co_return result<void>();
    co_return co_await with_.enter(owner, offload_op::step::abandon, object.id);
  }
  if (object.is_garbage()) co_return co_await tend_garbage(owner, object);
  if (const auto renewed = co_await leases_.renew(owner, object); !renewed) co_return renewed;
  if (object.holds_collection()) {
    result<bool> is_due = object.state == object_state::onloading;
    if (!*is_due && line.account.expires) is_due = co_await has_expired_points(owner, object);
    if (!is_due || !*is_due) co_return is_due ? result<void>() : is_due.error();
    parts_.onloads.start(owner, object.collection);
    co_return failure(ec::not_ready);  // if that fails, it is started again later
  }
  const auto tier = co_await with_.tier_of(owner, object.collection);
  if (!tier || tier->object) co_return failure(ec::not_ready);  // a restore may still need it
  co_return co_await with_.enter(owner, offload_op::step::release, object.id);
}

bool offload_sweeper::is_erased(const tenant_id& owner, const bucket_object& object) const {
  return object.since_ms <= parts_.erased_ms(owner);
}

offload_reply<void> offload_sweeper::tend_garbage(tenant_id owner, const bucket_object& object) {
  const bool in_grace =
      object.state == object_state::abandoned && with_.node.time.unix_ms() < object.since_ms + abandoned_grace_ms;
  if (parts_.cache.is_held(owner) || (in_grace && deleted_once_.contains(object.id))) co_return result<void>();
  if (!is_erased(owner, object)) {
    const auto ended = co_await leases_.has_ended(owner, object);
    if (!ended) co_return ended.error();
    if (!*ended) co_return result<void>();
  }
  const auto deleted = co_await delete_object(owner, object);
  if (!deleted) co_return deleted;
  if (!in_grace) co_return co_await with_.enter(owner, offload_op::step::forget, object.id);
  deleted_once_.insert(object.id);
  co_return deleted;
}

offload_reply<bool> offload_sweeper::has_expired_points(tenant_id owner, const bucket_object& object) {
  if (!next_expiry_ms_.contains(object.id)) {
    const auto tiers = co_await survey_tiers(with_, owner, work_class::maintenance, 0);
    if (!tiers) co_return tiers.error();
    const auto own = std::ranges::find(*tiers, object.collection, [](const auto& one) { return one.record.id; });
    next_expiry_ms_[object.id] = own == tiers->end() ? 0 : own->next_expiry_ms;
  }
  const auto due_ms = next_expiry_ms_[object.id];
  co_return due_ms != 0 && due_ms <= with_.node.time.unix_ms();
}

offload_reply<void> offload_sweeper::delete_object(tenant_id owner, bucket_object object) {
  const auto bucket = with_.bucket();
  if (!bucket) co_return bucket.error();
  parts_.cache.evict(owner, object.id);
  auto deleted = co_await (*bucket)->remove(with_.object_name(owner, object.id));
  if (deleted) deleted = co_await leases_.remove(owner, object.id);
  with_.note("delete", owner, deleted);
  co_return deleted;
}

offload_reply<void> offload_sweeper::delete_garbage(tenant_id owner) {
  auto read = [this, owner] { return known_account(write_overlay(with_.node.kv), owner); };
  const auto account = co_await run_blocking(with_.node.rt, owner, read);
  if (!account || !*account) co_return account ? result<void>() : account.error();
  for (const auto& object : (*account)->objects) {
    if (!object.is_garbage()) continue;
    const auto deleted = co_await delete_object(owner, object);
    if (!deleted) co_return deleted;
  }
  co_return result<void>();
}

boost::asio::awaitable<bool> offload_sweeper::await_room(std::int64_t until_us) {
  constexpr std::size_t at_once = 4;
  constexpr std::chrono::milliseconds between_looks(10);
  while (!with_.stopping && with_.node.time.steady_us() < until_us) {
    auto running = with_.jobs.all();
    std::erase_if(running, [](const job_handle& job) { return job->slot.type != job_class::offload; });
    if (running.size() < at_once) co_return true;
    co_await running.front()->wait(between_looks);
  }
  co_return false;
}

boost::asio::awaitable<void> offload_sweeper::offload_idle(const std::vector<tenant_line>& lines) {
  constexpr std::int64_t retry_us_min = 10'000'000, retry_us_max = 600'000'000;
  const auto retry_us = std::clamp(1000 * parts_.idle_ms, retry_us_min, retry_us_max);
  const auto until_us = with_.node.time.steady_us() + sweep_turn_us;
  for (const auto& line : lines) {
    const auto now_us = with_.node.time.steady_us();
    const auto last = attempts_.find(line.owner);
    if (!line.is_idle || (last != attempts_.end() && now_us < last->second.began_us + retry_us)) continue;
    if (const bool has_room = co_await await_room(until_us); !has_room || parts_.is_paused()) co_return;
    attempts_[line.owner] = {parts_.offloads.start(line.owner, parts_.idle_ms), with_.node.time.steady_us()};
  }
}

}  // namespace waggle
