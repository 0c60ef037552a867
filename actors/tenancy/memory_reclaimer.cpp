#include "actors/tenancy/memory_reclaimer.hpp"

#include <pthread.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <caf/send.hpp>
#include <condition_variable>
#include <map>
#include <set>

#include "actors/data/collection_reader.hpp"
#include "actors/data/view_cell.hpp"
#include "actors/graph/tenant_graph.hpp"
#include "actors/runtime/spare_memory.hpp"
#include "base/system_memory.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {

memory_reclaimer::memory_reclaimer(node_services& node, const group_set& groups, tenant_directory_actor directory)
    : node_(node),
      budget_(*node.memory),
      groups_(groups),
      directory_(std::move(directory)),
      store_(budget_, memory_use::store),
      raft_log_(budget_, memory_use::raft_log),
      other_(budget_, memory_use::other),
      thread_([this](const std::stop_token& stop) { run(stop); }) {}

void memory_reclaimer::run(const std::stop_token& stop) {
  constexpr std::chrono::milliseconds interval(100);
  constexpr unsigned full_every = 10;
  pthread_setname_np(pthread_self(), "memory");
  std::mutex lock;
  std::condition_variable_any stopped;
  std::unique_lock hold(lock);
  for (unsigned round = 0; !stop.stop_requested(); ++round) {
    step(round % full_every == 0);
    stopped.wait_for(hold, stop, interval, [] { return false; });
  }
}

void memory_reclaimer::step(bool full) {
  if (full) {
    const auto stats = node_.kv.stats();
    store_.resize(stats.memtable_bytes + stats.block_cache_bytes + stats.table_reader_bytes);
  }
  raft_log_.resize(groups_.sum(&group_status::log_bytes));
  const bool scarce = sample_resident();
  memory_is_scarce = scarce;
  for (std::size_t i = 0; scarce && i < node_.rt.workers(); ++i)
    boost::asio::post(node_.rt.context(i), [] { give_back_if_scarce(); });

  const memory_demand demand{
      budget_.take_demand(memory_use::loads),
      std::max(budget_.take_demand(memory_use::requests), budget_.take_demand(memory_use::responses))};
  const bool pressure = demand.load > 0 || demand.request > 0 || budget_.used() > budget_.high_water();
  const auto now_ms = node_.time.steady_us() / 1000;
  if (full || pressure) note_use(now_ms);
  if (full)
    for (const auto& graph : node_.graphs->list()) graph->expire(pressure);
  if (pressure) reclaim(demand, now_ms);
}

bool memory_reclaimer::sample_resident() {
#ifdef WAGGLE_SANITIZED
  const std::uint64_t resident = 0;  // it would be mostly the sanitizer's
#else
  const auto resident = anonymous_resident_bytes();
#endif
  // For stacks, connections and fragmentation, which unloading does not free.
  const auto overhead = std::max(budget_.limit() / 4, std::uint64_t{128} << 20);
  const auto explained = budget_.used() - other_.bytes() + overhead;
  other_.resize(resident - std::min(resident, explained));
  // Kept pages cannot be released on demand, so keeping ends well before memory is scarce.
  constexpr std::uint64_t keeping_room = std::uint64_t{512} << 20;
  keep_freed_pages(resident + keeping_room < budget_.high_water());
  return resident > budget_.high_water();
}

void memory_reclaimer::note_use(std::int64_t now_ms) {
  for (const auto& shard : node_.loaded->list()) {
    const auto cell = shard.second.lock();
    if (!cell) continue;
    auto& memory = cell->memory;
    if (memory.loaded_ms == 0) memory.loaded_ms = now_ms;
    if (memory.take_touched()) memory.used_ms = now_ms;
    if (now_ms - memory.used_ms < limits::ask_deadline_ms_max) memory.measure_indexes(*cell);
  }
}

void memory_reclaimer::reclaim(memory_demand demand, std::int64_t now_ms) {
  constexpr std::int64_t ask_again_ms = 2000, return_ms = 10'000;
  std::map<std::pair<tenant_id, collection_id>, std::vector<std::shared_ptr<const view_cell>>> collections;
  std::set<std::pair<tenant_id, collection_id>> followers;
  for (const auto& [key, weak] : node_.loaded->list()) {
    auto cell = weak.lock();
    if (!cell || cell->memory.loaded_ms == 0) continue;
    collections[std::make_pair(key.owner, key.collection)].push_back(std::move(cell));
    if (node_.segments->follows(key)) followers.emplace(key.owner, key.collection);
  }

  std::erase_if(unloaded_ms_,
                [&](const auto& one) { return now_ms - one.second > return_ms && !collections.contains(one.first); });

  std::vector<reclaim_candidate> loaded;
  loaded.reserve(collections.size());
  for (const auto& [name, cells] : collections) {
    reclaim_candidate one{name.first, name.second};
    one.follower = followers.contains(name);
    one.idle_ms = one.loaded_for_ms = now_ms;
    for (const auto& cell : cells) {
      const auto usage = cell->memory.now();
      one.bytes += usage.unsealed + usage.indexes;
      if (!cell->memory.moved_to_disk)
        one.movable += usage.indexes;
      else if (cell->indexing)
        one.moving += usage.indexes;
      if (cell->indexing) {
        one.building = true;
        one.sealing += usage.unsealed;
      } else if (!one.follower && usage.unsealed_rows >= limits::graph_rows_min) {
        one.sealable += usage.unsealed;
      }
      one.pinned = one.pinned || now_ms - cell->memory.unload_asked_ms < ask_again_ms;
      one.idle_ms = std::min(one.idle_ms, now_ms - cell->memory.used_ms);
      one.loaded_for_ms = std::min(one.loaded_for_ms, now_ms - cell->memory.loaded_ms);
    }
    // One that was needed again right after its unload would otherwise be unloaded in each of its pauses.
    const auto unloaded = unloaded_ms_.find(name);
    const auto away_ms = unloaded != unloaded_ms_.end() ? now_ms - one.loaded_for_ms - unloaded->second : -1;
    if (away_ms >= 0 && away_ms < return_ms && one.idle_ms < return_ms && demand.load == 0 && demand.request == 0)
      one.idle_ms = 0;
    loaded.push_back(one);
  }

  // A graph's copy in memory is a candidate under no collection's id.
  const auto graphs = node_.graphs->list();
  for (const auto& graph : graphs) {
    const auto held = graph->memory();
    if (held.bytes > 0)
      loaded.push_back({.owner = graph->owner(),
                        .id = {},
                        .bytes = held.bytes,
                        .pinned = graph->writers.is_held(),
                        .idle_ms = held.idle_ms,
                        .loaded_for_ms = held.loaded_for_ms});
  }

  const auto plan = plan_reclaim(budget_, demand, std::move(loaded));
  for (const auto& one : plan.seal)
    caf::anon_send(directory_, reclaim_memory{one.owner, one.id, reclaim_memory::action::seal});
  for (const auto& one : plan.move_to_disk)
    caf::anon_send(directory_, reclaim_memory{one.owner, one.id, reclaim_memory::action::move_to_disk});
  for (const auto& one : plan.unload) {
    if (one.id == collection_id{}) {
      for (const auto& graph : graphs)
        if (graph->owner() == one.owner && graph->unload()) ++budget_.unloads;
      continue;
    }
    unloaded_ms_[{one.owner, one.id}] = now_ms;
    for (const auto& cell : collections[std::make_pair(one.owner, one.id)]) cell->memory.unload_asked_ms = now_ms;
    caf::anon_send(directory_, reclaim_memory{one.owner, one.id, reclaim_memory::action::unload});
  }
}

}  // namespace waggle
