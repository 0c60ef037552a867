#include "actors/offload/fetch_cache.hpp"

#include "actors/runtime/background_thread.hpp"
#include "actors/runtime/jobs.hpp"

namespace waggle {
namespace {
failure still_fetching() {
  failure why(ec::not_ready, "The collection is offloaded, and is being fetched from the bucket; retry");
  why.reason = failure_reason::collection_offloaded;
  why.retry_after_seconds = 1;
  return why;
}
}  // namespace

fetch_cache::fetch_cache(offload_context& with, metric_registry& metrics)
    : with_(with),
      seconds_(metrics.histogram("waggle_offload_fetch_seconds", "Time to download and open an offloaded collection",
                                 {.05, .1, .25, .5, 1, 2.5, 5, 10, 30, 120})) {}

void fetch_cache::note_use(const key& of, fetched used) {
  constexpr std::size_t recent_max = 2 * backup_slots;  // a backup lets go of its collection after each page
  std::erase_if(recent_, [&of](const recent& one) { return one.of == of; });
  recent_.push_back({of, std::move(used), with_.node.time.steady_us()});
  if (recent_.size() > recent_max) recent_.pop_front();
}

std::shared_ptr<fetch_cache::download> fetch_cache::find(const tenant_id& owner, collection_id collection,
                                                         const object_descriptor& object, bool starts) {
  const key of{owner, object.id};
  const std::lock_guard guard(lock_);
  const auto known = present_.find(of);
  if (auto here = known == present_.end() ? nullptr : known->second.lock(); here && !here->is_damaged()) {
    note_use(of, here);
    auto complete = std::make_shared<download>();
    complete->set(std::move(here));
    return complete;
  }
  if (!starts) return nullptr;
  auto& running = running_[of];
  if (!running) {
    running = std::make_shared<download>();
    with_.tasks.spawn(run(of, collection, object));
  }
  return running;
}

boost::asio::awaitable<void> fetch_cache::run(key of, collection_id collection, object_descriptor object) {
  const auto began_us = with_.node.time.steady_us();
  result<fetched> outcome = failure(ec::internal_error);
  try {
    outcome = co_await fetched_collection::fetch(with_, of.first, collection, std::move(object));
  } catch (const std::exception& thrown) {
    outcome = failure::internal(thrown.what());
  }
  with_.note("fetch", of.first, outcome ? result<void>() : outcome.error());
  if (const auto in_place = outcome ? find_in_place(of) : nullptr) {
    auto switch_over = [&] { in_place->read_from(**outcome); };
    static_cast<void>(co_await run_blocking(with_.node.rt, of.first, switch_over));
  }
  std::unique_lock guard(lock_);
  if (outcome) {
    in_place_.erase(of);
    seconds_.observe(static_cast<double>(with_.node.time.steady_us() - began_us) / 1e6);
    present_[of] = *outcome;
    note_use(of, *outcome);
  }
  const auto waiters = running_.extract(of);
  guard.unlock();
  waiters.mapped()->set(std::move(outcome));
}

offload_reply<fetch_cache::fetched> fetch_cache::get(tenant_id owner, collection_id collection,
                                                     object_descriptor object, wait_time patience) {
  const auto running = find(owner, collection, object, true);
  auto outcome = co_await running->wait(patience);
  if (!outcome) co_return still_fetching();
  co_return std::move(*outcome);
}

fetch_cache::fetched fetch_cache::find_in_place(const key& of) {
  const std::lock_guard guard(lock_);
  const auto known = in_place_.find(of);
  const auto outcome = known == in_place_.end() ? std::nullopt : known->second.outcome->peek();
  return outcome && *outcome && !(**outcome)->is_damaged() ? **outcome : nullptr;
}

boost::asio::awaitable<void> fetch_cache::run_in_place(key of, collection_id collection, object_descriptor object,
                                                       std::shared_ptr<download> waiters) {
  result<fetched> outcome = failure(ec::internal_error);
  try {
    outcome = co_await fetched_collection::open_in_place(with_, of.first, collection, std::move(object));
  } catch (const std::exception& thrown) {
    outcome = failure::internal(thrown.what());
  }
  with_.note("open", of.first, outcome ? result<void>() : outcome.error());
  waiters->set(std::move(outcome));
}

boost::asio::awaitable<fetch_cache::fetched> fetch_cache::get_in_place(tenant_id owner, collection_id collection,
                                                                       object_descriptor object, wait_time patience) {
  // Each of them may keep a thread waiting for the bucket.
  constexpr std::size_t readers_max = 4;
  const key of{owner, object.id};
  if (object.bytes - object.index_bytes < in_place_bytes_min || !with_.node.blocks) co_return nullptr;
  if (find(owner, collection, object, false)) co_return nullptr;
  std::shared_ptr<download> running;
  {
    const std::lock_guard guard(lock_);
    auto& known = in_place_[of];
    if (!known.outcome) {
      known = {std::make_shared<download>(), with_.node.time.steady_us()};
      with_.tasks.spawn(run_in_place(of, collection, object, known.outcome));
    }
    running = known.outcome;
  }
  static_cast<void>(co_await running->wait(patience));
  const auto opened = find_in_place(of);
  if (!opened) co_return nullptr;
  const bool has_place = (*in_place_readers_)++ < readers_max;
  fetched held(opened.get(), [opened, readers = in_place_readers_](const fetched_collection*) { --*readers; });
  if (!has_place) held.reset();
  co_return held;
}

result<std::shared_ptr<const offloaded_keys>> fetch_cache::open(const tenant_id& owner, collection_id collection,
                                                                const object_descriptor& object) {
  constexpr std::chrono::milliseconds stop_check(100);
  const auto running = find(owner, collection, object, is_background_thread);
  if (!running) {
    const auto in_place = find_in_place({owner, object.id});
    if (!in_place) return still_fetching();
    return std::shared_ptr<const offloaded_keys>(in_place, &in_place->keys());
  }
  while (!with_.stopping && !with_.node.rt.stopping()) {
    const auto outcome = running->block(stop_check);
    if (!outcome) continue;
    if (!*outcome) return outcome->error();
    return std::shared_ptr<const offloaded_keys>(**outcome, &(**outcome)->keys());
  }
  return failure(ec::shutting_down);
}

std::shared_ptr<void> fetch_cache::hold(const tenant_id& owner) {
  const std::lock_guard guard(holders_->lock);
  const auto own = holders_->tenants.insert(owner);
  return {holders_.get(), [all = holders_, own](void*) {
            const std::lock_guard last(all->lock);
            all->tenants.erase(own);
          }};
}

bool fetch_cache::is_held(const tenant_id& owner) const {
  const std::lock_guard guard(holders_->lock);
  return holders_->tenants.contains(owner);
}

void fetch_cache::evict(const tenant_id& owner, const object_id& object) {
  const key of{owner, object};
  const std::lock_guard guard(lock_);
  present_.erase(of);
  in_place_.erase(of);
  std::erase_if(recent_, [&of](const recent& one) { return one.of == of; });
}

void fetch_cache::evict_idle() {
  constexpr std::int64_t idle_us = 10'000'000, idle_under_pressure_us = 1'000'000;
  const auto before_us =
      with_.node.time.steady_us() - (with_.node.memory->has_spare(0) ? idle_us : idle_under_pressure_us);
  const std::lock_guard guard(lock_);
  std::erase_if(recent_, [before_us](const recent& one) { return one.used_us < before_us; });
  std::erase_if(present_, [](const auto& one) { return one.second.expired(); });
  std::erase_if(in_place_, [&](const auto& one) {
    const auto outcome = one.second.outcome->peek();
    return outcome && (!*outcome || (one.second.since_us < before_us && !running_.contains(one.first)));
  });
}

}  // namespace waggle
