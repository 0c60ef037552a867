#include "actors/data/shard_state.hpp"

#include <caf/actor_system.hpp>
#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/data/build_schedule.hpp"
#include "actors/data/delta_queue.hpp"
#include "actors/data/disk_mode.hpp"
#include "actors/data/shard_builder.hpp"
#include "actors/data/shard_figures.hpp"
#include "actors/data/view_cell.hpp"
#include "actors/runtime/ask_actor.hpp"
#include "actors/runtime/suspend_actor.hpp"
#include "base/log.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/kv/damage_registry.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/schema/collection_schema.hpp"
#include "storage/shard/seal_policy.hpp"
#include "storage/shard/spill.hpp"
#include "storage/text/analyzer.hpp"

namespace waggle {
namespace {
constexpr int build_backoff_ms = 5000;
constexpr std::size_t reload_step_bytes = std::size_t{16} << 20;

class shard_state final : public shard_actor::base, public tenanted {
 public:
  shard_state(caf::actor_config& cfg, node_services& node, replication_group_actor group,
              std::shared_ptr<const collection_record> record, shard_id shard)
      : shard_actor::base(cfg),
        tenanted(record->owner),
        node_(node),
        group_(std::move(group)),
        record_(std::move(record)),
        key_{record_->owner, record_->id, shard},
        cell_(std::make_shared<view_cell>()) {}

  behavior_type make_behavior() override {
    return {
        [this](const wake_shard&) { return wake(); },
        [this](const flush_shard&) { return flush(); },
        [this](const apply_delta& m) { return take(m.delta); },
        [this](const is_at_rest&) { return rest(); },
        [this](const drop_shard&) { quit(); },
        [this](const reclaim_memory& m) { reclaim(m.what); },
        [this](const catalog_changed& m) { changed(m.change->record); },
        [this](const shard_loaded& m) { loaded(*m.shard); },
        [this](const segment_built& m) { built(*m.build); },
        [this](const manifest_recorded& m) { recorded(*m.manifest); },
        [this](const look_for_builds&) {
          if (std::exchange(load_due_, false)) load();
          if (node_.time.steady_us() >= hibernating_until_us_) answer_hibernation();
          unloading_ ? unload() : look();
        },
        [this](const segments_fetched& m) { fetched(m.files); },
        [this](const take_more_rows&) { take_rows(); },
    };
  }

  /// Whoever still searches keeps the last view. Nobody else does, though this object lives on while a build refers to it.
  void on_exit() override {
    ended_.request_stop();
    builder_.cancel();
    unregister();
    answer_hibernation();
    coming_.acknowledge_all();
    core_.reset();
    if (cell_) cell_->set_build_runs(false);
    cell_.reset();
    figures_.show(node_.index, key_.owner, nullptr);
    anon_send(group_, detach_shard{key_, address()});
  }

  const char* name() const override { return "shard"; }

 private:
  using wake_reply = result<std::shared_ptr<const view_cell>>;
  enum class phase { asleep, loading, awake };

  caf::typed_response_promise<wake_reply> wake() {
    auto promise = make_response_promise<wake_reply>();
    unloading_ = false;
    resting_ = false;
    reload_if_damaged();
    if (phase_ == phase::awake && core_->has_incomplete_runs() && !store_has_lost_vectors()) reload();
    if (phase_ == phase::awake && core_->next_end_ms() > node_.time.unix_ms()) {
      promise.deliver(wake_reply(cell_));
      return promise;
    }
    waiting_.push_back(promise);  // for the next view
    if (phase_ == phase::asleep) load();
    if (phase_ == phase::awake) publish();
    return promise;
  }

  /// What is worth a file is sealed first, unless builds fail. The answer waits a little for that.
  caf::typed_response_promise<result<bool>> rest() {
    constexpr std::chrono::microseconds patience(5'000'000);
    auto promise = make_response_promise<result<bool>>();
    hibernating_.push_back(promise);
    const bool seals = phase_ == phase::awake && coming_.empty() && !(cell_->indexing && cell_->build_errors != 0);
    resting_ = false;
    if (seals) look();
    if (!seals || !builder_.busy()) answer_hibernation();
    if (hibernating_.size() == 1) {
      hibernating_until_us_ = node_.time.steady_us() + patience.count();
      delayed_send(this, patience + std::chrono::milliseconds(10), look_for_builds{});
    }
    return promise;
  }

  void answer_hibernation() {
    if (hibernating_.empty()) return;
    resting_ = !builder_.busy() && phase_ != phase::loading && coming_.empty() && !coming_.in_staged_write();
    for (auto& p : std::exchange(hibernating_, {})) p.deliver(result<bool>(resting_));
  }

  /// Deltas first: what the group applies from now on reaches this mailbox, what it applied before is in the store.
  void load() {
    phase_ = phase::loading;
    builder_.withdraw();
    if (builder_.busy()) return;  // a build of the memory that is given up must not end beside the new one: build_over()
    ask_actor<bool>(
        this, group_, attach_shard{key_, shard_actor(this)}, limits::ask_deadline_ms_max,
        [this](bool) {
          auto done = [self = shard_actor(this)](loaded_shard shard) {
            caf::anon_send(self, shard_loaded{std::make_shared<loaded_shard>(std::move(shard))});
          };
          auto files = std::exchange(fetched_, {});
          if (refreshing_) files.merge(core_->open_files());
          std::erase_if(files, [](const auto& file) { return file.second->damaged(); });
          refresh_due_ = false;
          if (auto queued = start_load(node_, config(), std::move(files), ended_.get_token(), std::move(done), mode_.fitter(record_)); !queued)
            loading_failed(queued.error());
        },
        [this](const failure& why) { loading_failed(why); });
  }

  /// What a load needs; `take_index` brings the rest.
  shard_config config() const {
    const auto& c = record_->config;
    shard_config config;
    config.key = key_;
    config.measure = c.measure;
    config.dimension = c.dimension;
    config.hnsw = c.hnsw;
    mode_.apply(*record_, config);
    config.analysis = record_->schema()->analysis();
    config.directory = shard_directory(node_, key_).string();
    config.sampler = node_.recall;
    if (!core_ && !node_.segments->follows(key_)) config.cold_blocks = node_.blocks;  // a follower has no request to answer
    builder_.fit_to_budget(config);
    // After a restore or a write by filter, the previous rows stay until the load ends. After an unload, memory is short,
    // but a follower would keep spills that its leader has no file for.
    const bool spill_early = core_ ? !refreshing_ : was_unloaded_ && !node_.segments->follows(key_);
    if (spill_early && spills_free_memory(config)) config.bounds.load_bytes = reload_step_bytes;
    return config;
  }

  /// A follower has recorded the leader's files, or (null) has to build for itself again.
  void fetched(const std::shared_ptr<const open_segments>& files) {
    if (phase_ == phase::asleep) return;
    if (files) fetched_ = *files;
    refresh_due_ = refresh_due_ || files != nullptr;
    resting_ = false;
    look();
  }

  /// Followers fetch the files of a shard that is large enough to be sealed when idle.
  void announce() {
    if (!is_worth_a_file(core_->last_seq().value, core_->live_bytes())) return;
    auto notify = [self = shard_actor(this)](std::shared_ptr<const open_segments> files) { caf::anon_send(self, segments_fetched{std::move(files)}); };
    handle_ = std::make_shared<const shard_handle>(shard_handle{key_, cell_, std::move(notify)});
    node_.segments->note_change(key_, handle_);
  }

  void unregister() {
    handle_.reset();
    fetched_.clear();
  }

  void loading_failed(const failure& why) {
    if (std::exchange(refreshing_, false)) {  // the rows in memory are still right
      phase_ = phase::awake;
      refresh_due_ = false;
      delayed_send(this, std::chrono::milliseconds(build_backoff_ms), segments_fetched{std::make_shared<const open_segments>()});
      publish();
      return take_rows();
    }
    // A staged write ends soon, and its next step must not wait for this shard.
    if (why.reason == failure_reason::snapshot_task_running && (!record_->restoring() || record_->writing()) && !unloading_) {
      coming_.acknowledge_all();
      load_due_ = true;
      return delayed_send(this, std::chrono::milliseconds(5), look_for_builds{});
    }
    unregister();
    if (why.code == ec::not_ready) cell_->good_until_ms = 0;  // it will miss the end of a snapshot's restore
    log_event(why.code == ec::not_ready ? log_level::info : log_level::error, "shard", "rows can't be loaded",
              {{"tenant", to_string(key_.owner)}, {"collection", to_string(key_.collection)}, {"why", why.log_text}});
    phase_ = phase::asleep;
    cell_->degraded = true;
    anon_send(group_, detach_shard{key_, address()});
    for (auto& p : waiting_) p.deliver(wake_reply(failure(ec::tenant_unavailable, "The collection cannot be loaded; retry, and see the node's log")));
    waiting_.clear();
    coming_.acknowledge_all();
    if (unloading_) unload();
  }

  void loaded(loaded_shard& shard) {
    if (!shard.status) {
      loading_failed(shard.status.error());
      return;
    }
    if (coming_.needs_reload(shard.loaded_to)) return load();
    node_.index.segments_rejected += shard.rejected;
    if (shard.rejected > 0) node_.segments->set_follows(key_, false);
    refreshing_ = false;
    core_ = std::move(shard.core);
    mode_.note_size(*record_, core_->live_rows(), core_->live_bytes());
    take_index();
    schedule_.note_write(0);
    loaded_to_ = shard.loaded_to;
    phase_ = phase::awake;
    cell_->degraded = false;
    auto early = coming_.take_finished();
    if (const auto applied = early.apply_all(*core_, loaded_to_); !applied) {
      diverged(applied.error());
      log_event(log_level::error, "shard", "a change is missing in memory until the next restart");
    }
    // Those who wait for the load are answered only when the cell says whether a build is due.
    auto waiting = std::exchange(waiting_, {});
    publish();
    look();
    for (auto& p : waiting) p.deliver(wake_reply(cell_));
    early.acknowledge_all();
    take_rows();
  }

  caf::typed_response_promise<result<bool>> take(const std::shared_ptr<shard_delta>& delta) {
    auto promise = make_response_promise<result<bool>>();
    resting_ = false;
    cell_->changed_ms = node_.time.unix_ms();
    staged_rows_ += std::max(delta->rows.size(), delta->tombstones.size());
    if (!delta->unfinished) schedule_.note_write(std::exchange(staged_rows_, 0) * record_->config.shard_count);
    if (phase_ == phase::asleep) {
      promise.deliver(result<bool>(true));  // the store has it; the next wake-up reads it
      return promise;
    }
    // Warming, and a load after an unload, must not stall the group's apply. No view can miss the delta: the first one comes after it.
    // Nor must a repair, whose damaged view nobody reads.
    const auto is_unread = [this] { return cell_->view() ? cell_->shows_damaged_file() : was_unloaded_ || node_.segments->follows(key_); };
    coming_.push(delta, promise, phase_ == phase::loading && (delta->unfinished || is_unread()));
    if (coming_.size() == 1) take_rows();
    return promise;
  }

  /// Some rows, and the rest in later turns: searches need the worker, too. A view shows a delta whole or not at all.
  void take_rows() {
    std::size_t room = limits::shard_turn_bytes_max;
    while (phase_ == phase::awake && !coming_.empty()) {
      const auto applied = coming_.apply_front(*core_, loaded_to_, room, node_.bounds_entries());
      if (reload_if_damaged()) return;
      if (!applied) {
        diverged(applied.error());
        return load();
      }
      if (*applied == delta_queue::progress::partial) return send(this, take_more_rows{});
      if (*applied == delta_queue::progress::large_row) return suspend_for(*this, node_.rt, work_class::bulk, key_.owner, coming_.take_large_row(core_), [this] { take_rows(); });
      if (*applied == delta_queue::progress::reload) return reload();
      coming_.finish_front([this] { publish(); });
      look();
    }
  }

  void reload() {
    cell_->good_until_ms = 0;  // readers wait for the load, so it must not wait for a build
    builder_.cancel();
    coming_.acknowledge_all();  // the load reads them from the store; the group's other tenants need not wait for it
    fetched_.merge(core_->open_files());
    load();
  }

  /// The load verifies the file again, and takes its rows from the store unless it has been patched.
  bool reload_if_damaged() {
    if (phase_ != phase::awake || !cell_->shows_damaged_file()) return false;
    report_damaged_files(node_, key_, *cell_->view());
    reload();
    return true;
  }

  /// Memory and store disagree: memory is the copy, so it is read again. Searches keep the last good view meanwhile.
  void diverged(const failure& why) {
    log_event(log_level::error, "shard", "memory differs from the store; reading it again",
              {{"tenant", to_string(key_.owner)}, {"collection", to_string(key_.collection)}, {"why", why.log_text}});
    cell_->degraded = true;
  }

  void changed(const collection_record& record) {
    const bool other_index = record.config.hnsw != record_->config.hnsw || record.config.quantization != record_->config.quantization ||
                             record.notes != record_->notes || record.config.vectors != record_->config.vectors;
    record_ = std::make_shared<const collection_record>(record);
    if (other_index && phase_ == phase::awake) reindex();
  }

  void reindex() {
    take_index();
    schedule_.force();
    publish();
    look();
  }

  void take_index() {
    core_->set_hnsw(record_->config.hnsw);
    mode_.apply(*record_, *core_);
    cell_->memory.moved_to_disk = !mode_.can_shrink(*record_);
    core_->set_analysis(record_->schema()->analysis());
    core_->set_indexes(record_->schema()->declared_indexes());
  }

  void reclaim(reclaim_memory::action what) {
    if (what == reclaim_memory::action::unload) {
      unloading_ = true;
      return unload();
    }
    if (what == reclaim_memory::action::move_to_disk) return phase_ == phase::awake && mode_.choose(*record_) ? reindex() : void();
    const std::size_t rows_min = what == reclaim_memory::action::seal ? limits::graph_rows_min : 1;
    if (phase_ != phase::awake || (cell_->indexing && !schedule_.defers()) || cell_->memory.now().unsealed_rows < rows_min) return;
    ++node_.memory->early_seals;
    resting_ = false;
    core_->freeze();
    schedule_.force();
    look();
  }

  /// The store has every row, including those of deltas that no view shows yet. After a load or a build, `look` comes back here.
  void unload() {
    if (phase_ == phase::loading) return;
    builder_.withdraw();
    if (builder_.busy()) return;
    was_unloaded_ = true;
    phase_ = phase::asleep;
    anon_send(group_, detach_shard{key_, address()});
    coming_.acknowledge_all();
    for (auto& p : std::exchange(flushing_, {})) p.deliver(result<bool>(false));
    core_.reset();
    cell_ = std::make_shared<view_cell>();
    unregister();
    figures_.show(node_.index, key_.owner, nullptr);
  }

  bool store_has_lost_vectors() const { return node_.kv.damage().has(damage_kind::lost_vectors, key_.owner, key_.collection); }

  /// A shard that lacks vectors loads again when they have been repaired, overwritten or deleted.
  void watch_lost_vectors() {
    constexpr std::chrono::microseconds interval(500'000);
    const auto now_us = node_.time.steady_us();
    if (now_us < next_watch_us_) return;
    next_watch_us_ = now_us + interval.count();
    delayed_send(this, interval + std::chrono::milliseconds(10), look_for_builds{});
    if (!store_has_lost_vectors()) {
      refresh_due_ = true;
      resting_ = false;
    }
  }

  void look() {
    if (unloading_) return send(this, look_for_builds{});  // not here: the caller still uses the core
    if (phase_ == phase::awake && core_->has_incomplete_runs()) watch_lost_vectors();
    if (phase_ != phase::awake || resting_ || reload_if_damaged() || builder_.busy() || coming_.in_staged_write()) return;
    if (mode_.is_outdated(*record_, *core_)) return reindex();
    if (!handle_) announce();
    refreshing_ = refresh_due_;
    if (refreshing_) return load();
    auto job = schedule_.next_job(*core_, *cell_, !handle_ || !node_.segments->follows(key_), !hibernating_.empty());
    builder_.show_due(*cell_, job.has_value(), schedule_.defers());
    if (!job) job = schedule_.next_upkeep(*core_, !hibernating_.empty());
    if (job) return builder_.start(*core_, std::move(*job), cell_, shard_actor(this));
    if (const auto delay = schedule_.take_timer()) delayed_send(this, *delay, look_for_builds{});
    answer_hibernation();
    for (auto& p : std::exchange(flushing_, {})) p.deliver(result<bool>(true));
  }

  /// True when a load was waiting for this build or its manifest; it begins.
  bool build_over() {
    builder_.finish();
    if (phase_ == phase::loading) load();
    return phase_ != phase::awake;
  }

  void build_failed(const failure& why) {
    core_->give_up(why.code == ec::storage_full);
    answer_hibernation();
    if (!node_.builds.stopped()) delayed_send(this, std::chrono::milliseconds(build_backoff_ms), look_for_builds{});
  }

  void built(finished_build& build) {
    if (phase_ != phase::awake) {
      build_over();
      return;
    }
    builder_.report(build);
    if (!build.outcome) {
      builder_.finish();
      ++cell_->build_errors;
      cell_->changed.notify();
      if (reload_if_damaged()) return;
      build_failed(build.outcome.error());
      return;
    }
    manifest_update update{key_, core_->config().directory, {}, build.range, build.outcome->file};
    core_->install(std::move(*build.outcome));
    if (cell_->shows_damaged_file()) {  // the install has read the sources once more
      builder_.finish();
      reload_if_damaged();
      return;
    }
    publish();
    if (build.kind != job_kind::build) {
      builder_.finish();
      return look();
    }
    update.manifest = core_->manifest();
    builder_.record(std::move(update), shard_actor(this));
  }

  void recorded(recorded_manifest& manifest) {
    if (core_) core_->forget_obsolete(manifest.deleted);
    if (handle_) node_.segments->note_change(key_);
    if (!build_over()) look();
  }

  caf::typed_response_promise<result<bool>> flush() {
    auto promise = make_response_promise<result<bool>>();
    resting_ = false;
    if (phase_ != phase::awake) {
      promise.deliver(result<bool>(true));
      return promise;
    }
    core_->freeze();
    core_->rewrite_updates();
    schedule_.force();
    flushing_.push_back(promise);
    look();
    return promise;
  }

  /// The newest view for the searchers, without what has ended, and its figures for the metrics.
  void publish() {
    if (coming_.is_partly_applied()) return;  // at the end of that delta
    core_->hide_ended(node_.time.unix_ms());
    auto view = core_->publish();
    if (core_->has_incomplete_runs()) cell_->degraded = view->live().lost != 0;
    figures_.show(node_.index, key_.owner, view.get());
    cell_->publish(std::move(view));
    if (cell_->memory.measure(*node_.memory, *cell_)) node_.loaded->add(key_, cell_);
    cell_->changed.notify();
    cell_->good_until_ms = core_->next_end_ms();
    for (auto& p : std::exchange(waiting_, {})) p.deliver(wake_reply(cell_));
  }

  node_services& node_;
  replication_group_actor group_;
  std::shared_ptr<const collection_record> record_;
  const shard_key key_;
  std::shared_ptr<view_cell> cell_;
  phase phase_ = phase::asleep;
  std::shared_ptr<shard_core> core_;
  shard_figures figures_;
  seq_no loaded_to_;
  std::size_t staged_rows_ = 0;  ///< of the write whose deltas are arriving
  std::int64_t next_watch_us_ = 0;
  segment_registry::handle handle_;
  open_segments fetched_;     ///< for the next load
  bool refresh_due_ = false;  ///< a segment transfer has replaced the manifest
  bool refreshing_ = false;   ///< that is the only reason for the running load
  std::stop_source ended_;    ///< for its load
  shard_builder builder_{node_, key_};
  build_schedule schedule_{node_};
  disk_mode mode_{node_};
  std::int64_t hibernating_until_us_ = 0;
  bool unloading_ = false;  ///< its collection has dropped the cell
  bool was_unloaded_ = false;
  bool load_due_ = false;  ///< the last one met a staged write
  bool resting_ = false;  ///< it may be ended any moment
  std::vector<caf::typed_response_promise<wake_reply>> waiting_;
  std::vector<caf::typed_response_promise<result<bool>>> flushing_, hibernating_;
  delta_queue coming_;
};

}  // namespace

shard_actor spawn_shard(node_services& node, replication_group_actor group,
                        std::shared_ptr<const collection_record> record, shard_id shard) {
  return node.rt.system().spawn<shard_state>(std::ref(node), std::move(group), std::move(record), shard);
}

}  // namespace waggle
