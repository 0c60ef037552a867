#include "actors/data/shard_builder.hpp"

#include <algorithm>
#include <caf/send.hpp>
#include <utility>

#include "actors/data/shard_memory.hpp"
#include "actors/data/view_cell.hpp"
#include "actors/runtime/spare_memory.hpp"
#include "base/log.hpp"
#include "storage/index/spare_cores.hpp"
#include "storage/seal/guard.hpp"
#include "storage/segment/segment_writer.hpp"

namespace waggle {

struct shard_builder::order {
  std::unique_ptr<build_job> job;
  std::atomic<bool> claimed{false};
  std::stop_source unwanted;

  /// The job, and with it the rows that it keeps alive, goes to the first caller: the build or its withdrawal.
  std::unique_ptr<build_job> claim() {
    if (claimed.exchange(true)) return nullptr;
    return std::move(job);
  }
};

shard_builder::shard_builder(node_services& node, const shard_key& key)
    : node_(node), key_(key), encrypted_(guard_of(node.data_dir).has_value()) {}

void shard_builder::fit_to_budget(shard_config& config) const {
  const std::size_t affordable_rows = node_.memory->limit() / 4 / build_bytes_per_row(config, encrypted_);
  config.bounds.segment_rows_max = std::clamp(affordable_rows, 2 * limits::seal_rows, config.bounds.segment_rows_max);
}

std::uint64_t shard_builder::working_bytes(const shard_core& core, const build_job& job) const {
  constexpr std::uint64_t payload_index_bytes_per_row = 128;
  if (job.kind() == job_kind::save || job.kind() == job_kind::pack) return 0;
  if (job.kind() == job_kind::index) return job.rows() * payload_index_bytes_per_row;
  // An encrypted file that is not paged is read into memory, payloads included.
  const bool paged = writes_paged_files(core.config());
  const std::uint64_t payloads = encrypted_ && !paged ? core.memory().payload : 0;
  auto share = std::min<std::uint64_t>(payloads, payloads / std::max<std::uint64_t>(core.live_rows(), 1) * job.rows());
  if (encrypted_ && paged)
    share = build_cache_bytes(core.live_bytes() / std::max<std::uint64_t>(core.live_rows(), 1) * job.rows());
  // A helper marks the rows that it has visited, and packs up to 1,024 centroids.
  const std::uint64_t centroids = std::min<std::uint64_t>(job.rows() / 64, 1024);
  const std::uint64_t per_helper = job.rows() + centroids * sizeof(float) * core.config().dimension;
  return job.rows() * build_bytes_per_row(core.config(), encrypted_) + (node_.rt.workers() - 1) * per_helper + share;
}

void shard_builder::show_due(view_cell& cell, bool starts, bool is_deferred) const {
  cell.first_build = starts && !cell.shows_graph();
  const bool due = starts || is_deferred;
  if (cell.indexing == due) return;
  (due ? cell.build_began_ms : cell.build_ended_ms) = node_.time.unix_ms();
  if (due) cell.build_errors = 0;
  cell.indexing = due;
}

// Not in the build pool, where it could wait for minutes behind other tenants' builds.
bool shard_builder::start_upkeep(const shard_actor& shard) {
  auto run = [&node = node_, ordered = order_, shard] {
    auto job = ordered->claim();
    if (!job) return;
    std::atomic<bool> cancelled{false};
    const std::stop_callback cancel(ordered->unwanted.get_token(), [&cancelled] { cancelled = true; });
    // Few, because it competes with requests.
    const spare_cores helpers(std::min<std::size_t>(node.rt.workers(), 4));
    finished_build done{job->target().range, job->kind(), job->run(cancelled)};
    job.reset();
    caf::anon_send(shard, segment_built{std::make_shared<finished_build>(std::move(done))});
  };
  return node_.rt.submit(work_class::bulk, key_.owner, std::move(run)).has_value();
}

void shard_builder::start(const shard_core& core, build_job next, const std::shared_ptr<view_cell>& cell,
                          const shard_actor& shard) {
  const auto bytes = working_bytes(core, next);
  const bool is_upkeep =
      next.kind() == job_kind::warm || next.kind() == job_kind::save || next.kind() == job_kind::pack;
  order_ = std::make_shared<order>();
  order_->job = std::make_unique<build_job>(std::move(next));
  if (is_upkeep && start_upkeep(shard)) return;
  auto build = [&node = node_, key = key_, ordered = order_, shard,
                weak = std::weak_ptr<view_cell>(cell)](const std::atomic<bool>& cancelled) {
    auto job = ordered->claim();
    if (!job) return;
    const auto show_running = [&weak](bool runs) {
      if (const auto shown = weak.lock()) shown->set_build_runs(runs);
    };
    const spare_cores helpers(node.rt.workers());
    const auto began_us = node.time.steady_us();
    show_running(true);
    const auto has_room = make_shard_directory(node.kv, key, shard_directory(node, key));
    auto outcome = has_room ? job->run(cancelled) : result<built_segment>(has_room.error());
    show_running(false);
    if (outcome) node.index.built(static_cast<double>(node.time.steady_us() - began_us) / 1e6);
    if (job->rows() > 4 * limits::seal_rows) {  // the install frees its sources
      pause_keeping_pages();
      keep_freed_pages(false);
    }
    finished_build done{job->target().range, job->kind(), std::move(outcome)};
    job.reset();  // this thread may not run again for long, and must not keep the replaced files open meanwhile
    caf::anon_send(shard, segment_built{std::make_shared<finished_build>(std::move(done))});
  };
  node_.builds.submit(key_.owner, order_->unwanted.get_token(), std::move(build), bytes);
}

void shard_builder::report(const finished_build& build) const {
  if (!build.outcome) {
    if (build.outcome.error().code != ec::shutting_down)
      log_event(log_level::warn, "shard", "a segment could not be built; it is tried again",
                {{"tenant", to_string(key_.owner)},
                 {"collection", to_string(key_.collection)},
                 {"why", build.outcome.error().log_text}});
    return;
  }
  if (!build.outcome->carried) return;
  if (const auto& rows = *build.outcome->carried; rows)
    log_event(log_level::info, "shard", "a segment was built on the graph of a backup or clone",
              {{"tenant", to_string(key_.owner)}, {"collection", to_string(key_.collection)}, {"rows", *rows}});
  else
    log_event(log_level::warn, "shard", "the graph of a backup or clone was of no use; its rows were linked anew",
              {{"tenant", to_string(key_.owner)},
               {"collection", to_string(key_.collection)},
               {"why", rows.error().log_text.empty() ? rows.error().message : rows.error().log_text}});
}

void shard_builder::record(manifest_update update, const shard_actor& shard) {
  auto write = [&kv = node_.kv, update = std::move(update), shard] {
    caf::anon_send(shard, manifest_recorded{std::make_shared<recorded_manifest>(record_manifest(kv, update))});
  };
  if (!node_.rt.submit(work_class::read, key_.owner, std::move(write))) finish();
}

void shard_builder::withdraw() {
  if (!order_ || !order_->claim()) return;
  order_->unwanted.request_stop();
  finish();
}

void shard_builder::cancel() {
  withdraw();
  if (order_) order_->unwanted.request_stop();
}

}  // namespace waggle
