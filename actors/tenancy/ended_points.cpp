#include "actors/tenancy/ended_points.hpp"

#include <algorithm>
#include <limits>

#include "actors/data/write_split.hpp"
#include "actors/protocol/account_board.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/log.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/deleted_collection.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/chunk_stage.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {
namespace {
constexpr std::size_t points_per_entry = 1000;
constexpr std::int64_t rest_per_look = 20;
constexpr std::int64_t round_pause_us = 1'000'000;
}  // namespace

void ended_points::start() { tasks_.supervise([this] { return run(); }); }

std::shared_ptr<void> ended_points::spare(tenant_id tenant) {
  {
    const std::lock_guard guard(spared_->lock);
    spared_->all.insert(tenant);
  }
  return {spared_.get(), [spared = spared_, tenant](void*) {
            const std::lock_guard guard(spared->lock);
            spared->all.erase(spared->all.find(tenant));
          }};
}

bool ended_points::is_spared(const tenant_id& tenant) const {
  const std::lock_guard guard(spared_->lock);
  return spared_->all.contains(tenant);
}

boost::asio::awaitable<void> ended_points::run() {
  std::optional<tenant_id> after;
  std::int64_t looked_us = 0;
  while (!tasks_.cancelled()) {
    const auto began_us = node_.time.steady_us();
    auto look = [this, after] { return find_next(after); };
    const auto next = co_await run_in(node_.rt, work_class::maintenance, tenant_id{}, std::move(look));
    looked_us += node_.time.steady_us() - began_us;
    if (!next) log_event(log_level::warn, "tenants", "the scan for expired points failed", {{"why", next.error().log_text}});
    after = next ? *next : std::nullopt;
    if (after)
      co_await clean(*after);
    else
      co_await tasks_.sleep(wait_time(std::max(round_pause_us, rest_per_look * std::exchange(looked_us, 0))));
  }
}

boost::asio::awaitable<void> ended_points::clean(tenant_id tenant) {
  const auto who = co_await grants_.grant(tenant);
  while (who && !tasks_.cancelled()) {
    const auto began_us = node_.time.steady_us();
    auto look = [this, &who] { return find_ended(*who); };
    auto ended = co_await run_in(node_.rt, work_class::maintenance, tenant, std::move(look));
    if (!ended || !*ended) co_return;  // a database that can't be used is told of elsewhere
    log_entry entry(std::move(**ended));
    const bool is_step = holds_one_of<snapshot_task_op>(entry.parts.front().ops.front());
    if (!is_step && is_spared(tenant)) co_return;
    // What is refused now is found again in the next round.
    const bool growing = grows(entry.parts.front().ops);
    const auto done = co_await book_.enter(std::move(entry), growing);
    if (!done) co_return;
    // Its request is still driving the task.
    if (is_step && (done->items.empty() || !done->items.front().created)) co_return;
    deleted_ += done->deleted;
    co_await tasks_.sleep(wait_time(node_.time.steady_us() - began_us));
  }
}

result<void> ended_points::find_tenants() {
  const auto news = node_.accounts.expiry_news() + node_.kv.life();  // a store that was opened anew may have more
  if (news == news_) return {};
  std::map<tenant_id, look> found;
  const auto take = [&](const tenant_id& tenant, const tenant_record& account) {
    if (account.expires) found.emplace(tenant, looks_[tenant]);
    return true;
  };
  constexpr bool with_annexes = true;
  if (auto visited = visit_accounts(node_.kv, std::nullopt, take, with_annexes); !visited) return visited;
  looks_ = std::move(found);
  news_ = news;
  return {};
}

result<std::optional<tenant_id>> ended_points::find_next(const std::optional<tenant_id>& after) {
  if (paused_()) return std::optional<tenant_id>();
  if (!after)
    if (const auto found = find_tenants(); !found) return found.error();
  const auto now_ms = node_.time.unix_ms();
  for (auto it = after ? looks_.upper_bound(*after) : looks_.begin(); it != looks_.end(); ++it) {
    auto& [tenant, last] = *it;
    if (!book_.groups().leads(tenant) || node_.kv.quarantined(tenant)) continue;
    const auto account = known_account(write_overlay(node_.kv), tenant);
    if (!account) return account.error();
    if (!*account) continue;
    const auto& now = (*account)->now;
    if (last.changed_ms == now.time_ms && last.position == now.position && last.next_end_ms > now_ms && !(last.has_deleted && disk_is_full())) continue;
    last = {now.time_ms, now.position, 0};
    return std::optional(tenant);
  }
  return std::optional<tenant_id>();
}

result<std::optional<log_entry>> ended_points::find_ended(const tenant_context& who) {
  const tenant_keyspace keys(who);
  const auto collections = collections_of(write_overlay(node_.kv), keys);
  if (!collections) return collections.error();
  // By turns: a task that is staging, or that a full disk pauses, must not hold up the others.
  const auto tasks = std::ranges::count_if(*collections, [](const collection_record& one) { return one.task.has_value(); });
  auto to_skip = tasks == 0 ? 0 : ++task_turn_ % tasks;
  for (const auto& collection : *collections) {
    if (!collection.task || to_skip-- > 0) continue;
    const auto progress = find_snapshot_progress(write_overlay(node_.kv), keys, collection.id);
    if (!progress) return progress.error();
    if (!*progress) continue;
    log_entry entry;
    entry.owner = who.tenant();
    entry.collection = collection.id;
    entry.parts.emplace_back().ops.emplace_back(task_step(collection, (*progress)->step));
    return std::optional(std::move(entry));
  }
  const auto now_ms = node_.time.unix_ms();
  auto next_end_ms = std::numeric_limits<std::int64_t>::max();
  const auto deleted = deleted_collections_of(write_overlay(node_.kv), who.tenant());
  if (!deleted) return deleted.error();
  for (const auto& one : *deleted) {
    next_end_ms = std::min(next_end_ms, one.purge_ms);
    if (one.purge_ms > now_ms && !disk_is_full()) continue;
    if (one.purge_ms > now_ms)
      log_event(log_level::warn, "tenants", "a deleted collection is purged early, because the disk is full",
                {{"tenant", to_string(who.tenant())}, {"collection", to_string(one.record.id)}});
    log_entry entry;
    entry.owner = who.tenant();
    entry.parts.push_back({shard_id{}, {deleted_collection_op{deleted_collection_op::action::purge, one.record.config.name, one.record.id}}});
    return std::optional(std::move(entry));
  }
  looks_[who.tenant()].has_deleted = !deleted->empty();
  for (const auto& collection : *collections) {
    if (collection.spread) continue;  // its annexes see to it
    if (collection.offloaded()) continue;  // it is onloaded when its first point expires
    log_entry entry;
    entry.owner = who.tenant();
    entry.collection = collection.id;
    std::size_t found = 0;
    for (std::uint32_t s = 0; s < collection.config.shard_count && found < points_per_entry; ++s) {
      delete_points_op deletes;
      const auto [begin, end] = keys.range(collection.id, shard_id(s), 'X');
      auto scanned = node_.kv.scan(kv_family::points, begin, end, [&](std::string_view key, std::string_view id) {
        const auto place = tenant_keyspace::rest(key);
        const auto ends_ms = static_cast<std::int64_t>(tenant_keyspace::read_be64(place));
        if (is_staged(ends_ms)) return false;  // they sort last
        if (ends_ms > now_ms) {
          next_end_ms = std::min(next_end_ms, ends_ms);
          return false;
        }
        deletes.ids.emplace_back(id);
        deletes.only_versions.emplace_back(tenant_keyspace::read_be64(place.substr(sizeof ends_ms)));
        return ++found < points_per_entry;
      });
      if (!scanned) return scanned.error();
      if (!deletes.ids.empty()) entry.parts.push_back({shard_id(s), {std::move(deletes)}});
    }
    if (found != 0) return std::optional(std::move(entry));
  }
  looks_[who.tenant()].next_end_ms = next_end_ms;
  return std::optional<log_entry>();
}

}  // namespace waggle
