#include "actors/data/collection_shards.hpp"

#include <algorithm>
#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <string>
#include <utility>

#include "actors/data/disk_mode.hpp"
#include "actors/data/shard_state.hpp"
#include "actors/data/view_cell.hpp"
#include "actors/protocol/account_board.hpp"
#include "actors/runtime/ask_actor.hpp"
#include "base/system_memory.hpp"

namespace waggle {
namespace {
constexpr std::size_t history_minutes_max = 60;
constexpr std::chrono::milliseconds memory_recheck_interval(20);
constexpr std::int64_t load_wait_us_max = 5'000'000, unload_wait_us_max = 250'000;
/// Writes need only the store. Without this pause, writers that do not fit together would keep evicting each other.
constexpr std::int64_t preload_pause_us = 30'000'000;
constexpr std::int64_t request_us_max = std::int64_t{1000} * limits::ask_deadline_ms_max;

/// A load may exceed the budget, but beyond this the kernel would end the process.
std::uint64_t survivable_heap_bytes() {
  static const std::uint64_t bytes = system_memory_limit() / 8 * 7;
  return bytes;
}

bool has_local_shards(const collection_record& of) { return !of.spread && !of.offloaded(); }

failure exceeds_machine(memory_budget& budget, const std::string& collection, std::uint64_t bytes) {
  auto why = budget.refuse("");
  why.message = "Loading collection '" + collection + "' needs about " + std::to_string(bytes >> 20) +
                " MiB, and this machine's memory allows " + std::to_string(survivable_heap_bytes() >> 20) +
                " MiB; add memory, or delete points by id";
  why.retry_after_seconds = 60;
  return why;
}
}  // namespace

collection_shards::collection_shards(collection_actor::pointer self, node_services& node, replication_group_actor group,
                                     std::shared_ptr<const collection_record> record)
    : self_(self),
      node_(node),
      group_(std::move(group)),
      record_(std::move(record)),
      actors_(has_local_shards(*record_) ? record_->config.shard_count : 0),
      cells_(actors_.size()),
      state_(has_local_shards(*record_) ? residency::unloaded : residency::loaded),
      reserved_(*node.memory, memory_use::loads) {}

std::shared_ptr<const collection_reader> collection_shards::make_reader() const {
  return std::make_shared<collection_reader>(record_, node_.kv, node_.time, cells_, history_, &node_);
}

std::shared_ptr<const collection_reader> collection_shards::make_yielding_reader() const {
  if (state_ != residency::unloading) return make_reader();
  return std::make_shared<collection_reader>(record_, node_.kv, node_.time, decltype(cells_)(), nullptr, &node_);
}

void collection_shards::load(const tenant_context& who, std::int64_t left_us, continuation then) {
  who_ = who;
  if (state_ == residency::loaded) return wake_all(std::move(then));
  waiters_.push_back({std::move(then), node_.time.steady_us() + left_us / 4 * 3});
  if (constrained_) recheck_later();
  if (state_ == residency::unloaded) estimate();
}

void collection_shards::preload(const tenant_context& who) {
  if (state_ != residency::unloaded || node_.time.steady_us() < preload_from_us_) return;
  who_ = who;
  estimate();
}

std::vector<shard_actor> collection_shards::spawn_all() {
  std::vector<shard_actor> all;
  for (std::size_t i = 0; i < actors_.size(); ++i) {
    if (!actors_[i]) actors_[i] = spawn_shard(node_, group_, record_, shard_id(static_cast<std::uint32_t>(i)));
    all.push_back(*actors_[i]);
  }
  return all;
}

void collection_shards::wake_all(continuation then) {
  ++asking_;
  auto woken = [this, then = std::move(then), tier_changes = record_->tier_changes](
                   const std::vector<result<std::shared_ptr<const view_cell>>>& replies) {
    --asking_;
    if (tier_changes != record_->tier_changes && !cells_.empty()) return wake_all(then);  // those shards have ended
    std::vector<failure> failures;
    // A collection that has been distributed meanwhile has no cells.
    for (std::size_t i = 0; i < cells_.size(); ++i) {
      if (replies[i])
        cells_[i] = *replies[i];
      else
        failures.push_back(replies[i].error());
    }
    then(failures.empty() ? nullptr : &failures.front());
  };
  gather<std::shared_ptr<const view_cell>>(self_, spawn_all(), wake_shard{*who_}, limits::ask_deadline_ms_max,
                                           std::move(woken));
}

void collection_shards::tell_all(reclaim_memory::action what) {
  for (const auto& shard : actors_)
    if (shard) self_->anon_send(*shard, reclaim_memory{record_->owner, record_->id, what});
}

void collection_shards::estimate() {
  // Where all of the tenant's data fits with ease, the counters need not be read.
  if (const auto all = node_.accounts.bytes_of(record_->owner);
      all && node_.memory->has_spare(4 * *all) && 4 * *all < survivable_heap_bytes()) {
    reserved_.resize(*all);
    return begin_load();
  }
  state_ = residency::estimating;
  auto read = [&node = node_, record = record_, self = collection_actor(self_)] {
    // If the store fails, so will the load, which reports it.
    const auto held = collection_reader(record, node.kv, node.time, {}).summary();
    load_estimated message;
    if (held) message.bytes = estimate_load(node, *record, held->counters);
    caf::anon_send(self, load_estimated(message));
  };
  if (const auto queued = node_.rt.submit(work_class::read, record_->owner, std::move(read)); !queued) {
    const failure why = queued.error();
    settle(residency::unloaded, &why);
  }
}

void collection_shards::estimated(std::uint64_t bytes) {
  if (state_ != residency::estimating) return;
  load_bytes_ = bytes;
  state_ = residency::awaiting_memory;
  state_until_us_ = node_.time.steady_us() + load_wait_us_max;
  try_load();
}

void collection_shards::try_load() {
  const bool never_fits = load_bytes_ > survivable_heap_bytes();
  if (!never_fits && reserved_.try_resize(load_bytes_)) {
    // The budget has made room for only a part of a load that exceeds it.
    if (load_bytes_ <= node_.memory->high_water() || node_.memory->used() <= survivable_heap_bytes())
      return begin_load();
    reserved_.resize(0);
  }
  constrained_ = true;
  if (!never_fits && node_.time.steady_us() < state_until_us_) return recheck_later();
  preload_from_us_ = node_.time.steady_us() + preload_pause_us;
  const auto why = never_fits ? exceeds_machine(*node_.memory, record_->config.name, load_bytes_) : refusal();
  settle(residency::unloaded, &why);
}

void collection_shards::begin_load() {
  state_ = residency::loading;
  wake_all([this](const failure* why) {
    if (state_ != residency::loading) return;
    if (!why || why->code != ec::deadline_exceeded) return settle(why ? residency::unloaded : residency::loaded, why);
    // The shards go on loading, so the reservation stays.
    expire_waiters();
    begin_load();
  });
}

void collection_shards::settle(residency next, const failure* why) {
  state_ = next;
  reserved_.resize(0);
  if (!why) constrained_ = false;
  // A point may have expired in one shard while another was loading.
  const bool late = !why && !waiters_.empty() && make_reader()->is_late();
  for (auto& one : std::exchange(waiters_, {})) {
    if (late)
      wake_all(std::move(one.then));
    else
      one.then(why);
  }
}

/// A load that is merely long refuses nobody: it forgets only those whose requests have ended.
void collection_shards::expire_waiters() {
  const auto due_us = node_.time.steady_us() - (constrained_ ? 0 : request_us_max);
  for (auto& one : std::exchange(waiters_, {})) {
    if (one.refuse_at_us > due_us) {
      waiters_.push_back(std::move(one));
      continue;
    }
    const auto why = constrained_ ? refusal() : failure(ec::deadline_exceeded);
    one.then(&why);
  }
}

failure collection_shards::refusal() const {
  return node_.memory->refuse("keeping collection '" + record_->config.name + "' loaded");
}

void collection_shards::reclaim(reclaim_memory::action what) {
  if (what != reclaim_memory::action::unload) return tell_all(what);
  // After a failed load, some shards may be loaded and others not.
  const bool holds_rows = std::ranges::any_of(cells_, [](const auto& cell) { return cell != nullptr; });
  if (!holds_rows || (state_ != residency::loaded && state_ != residency::unloaded) || record_->restoring()) return;
  state_ = residency::unloading;
  state_until_us_ = node_.time.steady_us() + unload_wait_us_max;
  try_unload();
}

/// A reader that outlived the unload would miss later writes. Every reader with cells shares `history_`, and only this
/// class makes them, so the count says whether one is left. New searches wait meanwhile.
void collection_shards::try_unload() {
  if (history_.use_count() > 1 || asking_ > 0) {
    if (node_.time.steady_us() < state_until_us_) return recheck_later();
    return begin_load();
  }
  const auto held = memory_held();
  tell_all(reclaim_memory::action::unload);
  for (auto& cell : cells_) cell = nullptr;
  ++node_.memory->unloads;
  constrained_ = true;
  // One that nearly fills the budget by itself must not grow unseen.
  preload_from_us_ = held.indexes < node_.memory->high_water() ? node_.time.steady_us() + preload_pause_us : 0;
  state_ = waiters_.empty() ? residency::unloaded : residency::estimating;
  // The load for which this one has made room goes first.
  if (!waiters_.empty())
    self_->delayed_send(self_, 5 * memory_recheck_interval, load_estimated{held.unsealed + held.indexes});
}

void collection_shards::recheck_later() {
  if (!std::exchange(recheck_due_, true)) self_->delayed_send(self_, memory_recheck_interval, recheck_memory{});
}

void collection_shards::recheck() {
  recheck_due_ = false;
  if (state_ == residency::awaiting_memory) try_load();
  if (state_ == residency::unloading) try_unload();
  expire_waiters();
  if (constrained_ && !waiters_.empty()) recheck_later();
}

shard_memory::usage collection_shards::memory_held() const {
  shard_memory::usage all;
  for (const auto& cell : cells_) {
    const auto one = cell ? cell->memory.now() : shard_memory::usage{};
    all.unsealed += one.unsealed;
    all.indexes += one.indexes;
  }
  return all;
}

void collection_shards::touch() {
  for (const auto& cell : cells_)
    if (cell) cell->memory.touch();
}

void collection_shards::flush(const tenant_context& who, verdict then) {
  load(who, request_us_max, [this, who, then = std::move(then)](const failure* why) {
    // Shards that did load are flushed even if another cannot be read.
    if (why && why->code != ec::tenant_unavailable) return then(result<bool>(*why));
    ++asking_;
    auto flushed = [this, then](const std::vector<result<bool>>& replies) {
      --asking_;
      for (const auto& one : replies)
        if (!one) return then(one);
      then(result<bool>(true));
    };
    gather<bool>(self_, spawn_all(), flush_shard{who}, limits::ask_deadline_ms_max, std::move(flushed));
  });
}

void collection_shards::ask_at_rest(verdict then) {
  if (asking_ > 0 || (state_ != residency::loaded && state_ != residency::unloaded)) return then(result<bool>(false));
  std::vector<shard_actor> spawned;
  for (const auto& shard : actors_)
    if (shard) spawned.push_back(*shard);
  auto answered = [then = std::move(then)](const std::vector<result<bool>>& replies) {
    then(result<bool>(std::all_of(replies.begin(), replies.end(), [](const auto& one) { return one && *one; })));
  };
  gather<bool>(self_, spawned, is_at_rest{}, limits::ask_deadline_ms_max, std::move(answered));
}

void collection_shards::changed(std::shared_ptr<const collection_record> record,
                                const std::shared_ptr<const catalog_change>& change) {
  record_ = std::move(record);
  const bool gone = change->dropped || !has_local_shards(*record_);
  for (const auto& shard : actors_) {
    if (shard && gone) self_->anon_send(*shard, drop_shard{});
    if (shard && !gone) self_->anon_send(*shard, catalog_changed{change});
  }
  if (change->dropped) {
    const auto why = failure::no_collection(record_->config.name);
    settle(residency::dropped, &why);
  } else if (gone) {
    actors_.clear();
    cells_.clear();
    settle(residency::loaded, nullptr);
  } else if (actors_.empty()) {
    actors_.resize(record_->config.shard_count);
    cells_.resize(actors_.size());
    state_ = residency::unloaded;
  }
}

/// Dropped shards end by themselves, once they have let go of their files.
void collection_shards::on_exit() {
  for (const auto& shard : actors_)
    if (shard && state_ != residency::dropped) caf::anon_send_exit(*shard, caf::exit_reason::user_shutdown);
  actors_.clear();
  cells_.clear();
  waiters_.clear();
  reserved_.resize(0);
}

/// One sample a minute, the last hour's.
void collection_shards::note_count() {
  if (!has_local_shards(*record_)) return;
  const auto now = node_.time.unix_ms();
  std::uint64_t count = 0;
  for (const auto& cell : cells_) {
    const auto view = cell ? cell->view() : nullptr;
    if (!view) return;  // not known without reading the disk
    count += view->live_count();
  }
  const auto before = history_->load();
  auto list = before ? std::make_shared<count_history>(*before) : std::make_shared<count_history>();
  if (!list->empty() && list->back().first / 60000 == now / 60000)
    list->back().second = count;
  else
    list->emplace_back(now, count);
  if (list->size() > history_minutes_max) list->erase(list->begin());
  history_->store(std::move(list));
}

}  // namespace waggle
