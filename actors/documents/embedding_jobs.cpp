#include "actors/documents/embedding_jobs.hpp"

#include <algorithm>

#include "actors/client/tenant_grants.hpp"
#include "actors/documents/backlog_worker.hpp"
#include "actors/protocol/account_board.hpp"
#include "actors/protocol/groups.hpp"
#include "actors/protocol/services.hpp"
#include "base/log.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/staged_chunks.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/schema/collection_schema.hpp"

namespace waggle {
namespace {

/// Grows with every put, restore and copy.
std::uint64_t write_sum(const tenant_record& account) {
  const auto& total = account.now.total;
  return total.vectors_inserted + total.vectors_deleted + total.storage_added + total.storage_freed +
         total.collections_created;
}

/// A collection's worker, and its pause after a failure.
struct paced_worker {
  documents::backlog_worker worker;
  std::int64_t pause_us = 0, resumes_us = 0;

  /// A provider's `Retry-After` needs no pause here, because it holds back the calls themselves.
  void back_off(std::int64_t now_us) {
    constexpr std::int64_t least_us = 100'000, most_us = 10'000'000;
    pause_us = std::clamp(2 * pause_us, least_us, most_us);
    resumes_us = now_us + pause_us;
  }
};

}  // namespace

void embedding_jobs::start() {
  with_.jobs.resume(
      job_class::embedding, std::chrono::seconds(1), [this] { return scan(); },
      [this](durable_job& job) { return run(job); });
}

void embedding_jobs::wake(const tenant_id& tenant) {
  look_again(tenant);  // in case its job is about to end
  if (may_work(tenant))
    with_.jobs.join_or_run({job_class::embedding, tenant}, [this](durable_job& job) { return run(job); });
}

void embedding_jobs::look_again(const tenant_id& tenant) {
  const std::lock_guard guard(lock_);
  candidates_[tenant].reset();
}

bool embedding_jobs::may_work(const tenant_id& tenant) const {
  return with_.groups.leads(tenant) && !with_.node.kv.quarantined(tenant) && with_.may_embed(tenant);
}

std::string embedding_jobs::stall_of(const tenant_id& tenant, collection_id collection) const {
  const std::lock_guard guard(lock_);
  const auto own = statuses_.find(tenant);
  if (own == statuses_.end()) return {};
  const auto found = own->second.find(collection);
  return found == own->second.end() ? std::string() : found->second.stall;
}

std::uint64_t embedding_jobs::waiting_chunks() const {
  const std::lock_guard guard(lock_);
  std::uint64_t chunks = 0;
  for (const auto& [tenant, collections] : statuses_)
    for (const auto& [collection, status] : collections) chunks += status.chunks;
  return chunks;
}

double embedding_jobs::stalled_seconds() const {
  const std::lock_guard guard(lock_);
  const auto now_us = with_.node.time.steady_us();
  auto since_us = now_us;
  for (const auto& [tenant, collections] : statuses_)
    for (const auto& [collection, status] : collections)
      if (!status.stall.empty()) since_us = std::min(since_us, status.stalled_since_us);
  return static_cast<double>(now_us - since_us) / 1e6;
}

void embedding_jobs::forget_others(const tenant_id& tenant, const std::vector<collection_record>& backlogs) {
  const std::lock_guard guard(lock_);
  std::erase_if(statuses_[tenant], [&backlogs](const auto& one) {
    return std::ranges::find(backlogs, one.first, &collection_record::id) == backlogs.end();
  });
}

void embedding_jobs::note_round(const tenant_id& tenant, collection_id collection, std::uint64_t chunks,
                                const failure* why) {
  const bool stalls = why != nullptr && why->code != ec::conflict && why->code != ec::precondition_failed &&
                      why->code != ec::collection_not_found && why->code != ec::shutting_down;
  const std::lock_guard guard(lock_);
  auto& known = statuses_[tenant][collection];
  if (known.stall.empty()) known.stalled_since_us = with_.node.time.steady_us();
  if (stalls && known.stall.empty())
    log_event(log_level::warn, "embeddings", "a collection's backlog is stalled",
              {{"tenant", to_string(tenant)},
               {"collection", to_string(collection)},
               {"why", why->log_text.empty() ? info(why->code).name : std::string_view(why->log_text)}});
  known.chunks = chunks;
  known.stall = stalls ? why->message : "";
}

result<void> embedding_jobs::refresh_candidates() {
  // No news tells of a tenant whose only staged chunks are in other groups, or of one that has moved here.
  constexpr std::int64_t interval_us = 30'000'000;
  auto news = with_.node.accounts.expiry_news() + with_.node.kv.life();
  for (const auto& group : with_.groups) news += group.status->term;
  const auto now_us = with_.node.time.steady_us();
  if (refreshed_us_ && news == news_ && now_us - *refreshed_us_ < interval_us) return {};
  tenants found;
  const auto take = [&found](const tenant_id& tenant, const tenant_record& account) {
    if (account.expires || account.annexes != 0) found.push_back(tenant);
    return true;
  };
  if (auto visited = visit_accounts(with_.node.kv, std::nullopt, take); !visited) return visited;
  const std::lock_guard guard(lock_);
  for (const auto& tenant : found) candidates_.try_emplace(tenant);
  news_ = news;
  refreshed_us_ = now_us;
  return {};
}

result<embedding_jobs::tenants> embedding_jobs::find_changed() {
  if (const auto refreshed = refresh_candidates(); !refreshed) return refreshed.error();
  tenants all, changed;
  {
    const std::lock_guard guard(lock_);
    for (const auto& [tenant, seen] : candidates_) all.push_back(tenant);
  }
  for (const auto& tenant : all) {
    if (!may_work(tenant) || with_.jobs.find({job_class::embedding, tenant})) {
      look_again(tenant);
      continue;
    }
    const auto account = known_account(write_overlay(with_.node.kv), tenant);
    if (!account || !*account) continue;
    const auto sum = write_sum(**account);
    const std::lock_guard guard(lock_);
    if (std::exchange(candidates_[tenant], sum) != sum) changed.push_back(tenant);
  }
  return changed;
}

result<std::vector<collection_record>> embedding_jobs::find_backlogs(const tenant_context& who) const {
  const tenant_keyspace keys(who);
  auto all = collections_of(write_overlay(with_.node.kv), keys);
  if (!all) return all.error();
  std::vector<collection_record> found;
  for (auto& one : *all) {
    if (one.config.embedding_provider == "bm25" || !one.schema()->stages_documents()) continue;
    bool may_wait = one.spread.has_value();
    const auto note = [&may_wait](std::string_view /*id*/) {
      may_wait = true;
      return false;
    };
    const collection_store store(with_.node.kv, nullptr, one);
    // The round reports a collection that can't be read, and the others go on.
    for (std::uint32_t s = 0; s < one.config.shard_count && !may_wait; ++s)
      if (!visit_staged(store, keys, one.id, shard_id(s), chunk_stage::waiting, note)) may_wait = true;
    if (may_wait) found.push_back(std::move(one));
  }
  return found;
}

boost::asio::awaitable<embedding_jobs::tenants> embedding_jobs::scan() {
  auto find = [this] { return find_changed(); };
  const auto changed = co_await run_in(with_.node.rt, work_class::maintenance, tenant_id{}, find);
  tenants due;
  if (!changed) co_return due;
  for (const auto& tenant : *changed) {
    const auto who = co_await with_.grants.grant(tenant);
    if (!who) continue;
    auto look = [this, &who] { return find_backlogs(*who); };
    const auto backlogs = co_await run_in(with_.node.rt, work_class::maintenance, tenant_id{}, look);
    if (!backlogs) look_again(tenant);
    if (backlogs && !backlogs->empty()) due.push_back(tenant);
  }
  co_return due;
}

boost::asio::awaitable<result<void>> embedding_jobs::run(durable_job& job) {
  if (const bool is_done = co_await work_off(job); !is_done) look_again(job.slot.owner);
  {
    const std::lock_guard guard(lock_);
    statuses_.erase(job.slot.owner);
  }
  co_return result<void>();
}

boost::asio::awaitable<bool> embedding_jobs::work_off(durable_job& job) {
  constexpr std::chrono::milliseconds idle_pause(100);
  const auto tenant = job.slot.owner;
  const auto who = co_await with_.grants.grant(tenant);
  if (!who) co_return false;
  std::map<collection_id, paced_worker> workers;
  while (!job.stopped() && may_work(tenant)) {
    auto look = [this, &who] { return find_backlogs(*who); };
    const auto backlogs = co_await run_blocking(with_.node.rt, look);
    if (!backlogs) co_return false;
    forget_others(tenant, *backlogs);
    bool has_worked = false;
    std::int64_t pause_us = 0;
    // The collections take turns.
    for (const auto& collection : *backlogs) {
      auto& one = workers.try_emplace(collection.id, paced_worker{{with_.db, *who, job.stop_flag()}}).first->second;
      if (with_.node.time.steady_us() >= one.resumes_us) {
        const auto worked = co_await one.worker.run_round(collection);
        const auto why = worked ? failure() : worked.error();
        note_round(tenant, collection.id, one.worker.chunks(), worked ? nullptr : &why);
        has_worked = has_worked || (worked && *worked);
        if (worked) one.pause_us = 0;
        if (!worked) one.back_off(with_.node.time.steady_us());
      }
      pause_us = std::max(pause_us, one.pause_us);
    }
    if (!has_worked && pause_us == 0) co_return true;
    co_await job.sleep(has_worked ? wait_time()
                                  : std::clamp<wait_time>(wait_time(pause_us / 8), idle_pause, 10 * idle_pause));
  }
  co_return false;
}

}  // namespace waggle
