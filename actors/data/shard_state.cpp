#include "actors/data/shard_state.hpp"

#include <caf/actor_system.hpp>
#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <limits>
#include <list>

#include "actors/runtime/ask_actor.hpp"
#include "base/log.hpp"
#include "storage/seal/guard.hpp"
#include "storage/text/analyzer.hpp"
#include "storage/text/field_analyzer.hpp"

namespace waggle {
namespace {
constexpr int build_backoff_ms = 5000;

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
        [this](const is_at_rest&) -> result<bool> {
          resting_ = !building_ && phase_ != phase::loading && coming_.empty();
          return resting_;
        },
        [this](const drop_shard&) { quit(); },
        [this](const reclaim_memory& m) { reclaim(m.what); },
        [this](const catalog_changed& m) { changed(m.change->record); },
        [this](const shard_loaded& m) { loaded(*m.shard); },
        [this](const segment_built& m) { built(*m.build); },
        [this](const manifest_recorded& m) { recorded(*m.manifest); },
        [this](const look_for_builds&) { unloading_ ? unload() : look(); },
        [this](const segments_fetched& m) { fetched(m.files); },
        [this](const take_more_rows&) { take_rows(); },
    };
  }

  /// Whoever still searches keeps the last view. Nobody else does, though this object lives on while a build refers to it.
  void on_exit() override {
    ended_.request_stop();
    unregister();
    acknowledge_all();
    core_.reset();
    if (cell_) cell_->set_build_runs(false);
    cell_.reset();
    show_size(nullptr);
    anon_send(group_, detach_shard{key_, address()});
  }

  const char* name() const override { return "shard"; }

 private:
  using wake_reply = result<std::shared_ptr<const view_cell>>;
  enum class phase { asleep, loading, awake };
  /// A delta that no view shows yet.
  struct coming_delta {
    std::shared_ptr<shard_delta> delta;
    caf::typed_response_promise<result<bool>> shown;
    std::size_t rows_taken = 0;
  };
  static constexpr std::size_t all_bytes = std::numeric_limits<std::size_t>::max();

  caf::typed_response_promise<wake_reply> wake() {
    auto promise = make_response_promise<wake_reply>();
    unloading_ = false;
    resting_ = false;
    if (phase_ == phase::awake && core_->next_end_ms() > node_.time.unix_ms()) {
      promise.deliver(wake_reply(cell_));
      return promise;
    }
    waiting_.push_back(promise);  // for the next view
    if (phase_ == phase::asleep) load();
    if (phase_ == phase::awake) publish();
    return promise;
  }

  /// Deltas first: what the group applies from now on reaches this mailbox, what it applied before is in the store.
  void load() {
    phase_ = phase::loading;
    if (building_) return;  // a build of the memory that is given up must not end beside the new one: build_over()
    ask_actor<bool>(
        this, group_, attach_shard{key_, shard_actor(this)}, limits::ask_deadline_ms_max,
        [this](bool) {
          auto done = [self = shard_actor(this)](loaded_shard shard) {
            caf::anon_send(self, shard_loaded{std::make_shared<loaded_shard>(std::move(shard))});
          };
          auto files = std::exchange(fetched_, {});
          if (refreshing_) files.merge(core_->open_files());
          refresh_due_ = false;
          if (auto queued = start_load(node_, config(), std::move(files), ended_.get_token(), std::move(done)); !queued)
            loading_failed(queued.error());
        },
        [this](const failure& why) { loading_failed(why); });
  }

  encoding vectors_as() const { return encoding_of(record_->config.quantization).value_or(encoding::none); }

  /// What a load needs; `take_index` brings the rest.
  shard_config config() const {
    const auto& c = record_->config;
    shard_config config;
    config.key = key_;
    config.measure = c.measure;
    config.dimension = c.dimension;
    config.hnsw = c.hnsw;
    config.vectors_as = vectors_as();
    config.directory = shard_directory(node_, key_).string();
    config.sampler = node_.recall;
    const std::size_t affordable_rows = node_.memory->limit() / 4 / build_bytes_per_row(config, encrypted_);
    config.bounds.segment_rows_max = std::clamp(affordable_rows, 2 * limits::seal_rows, config.bounds.segment_rows_max);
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

  /// Followers fetch the files of a shard that is large enough for a graph.
  void announce() {
    if (core_->last_seq().value < limits::graph_rows_min) return;
    auto notify = [self = shard_actor(this)](std::shared_ptr<const open_segments> files) { caf::anon_send(self, segments_fetched{std::move(files)}); };
    handle_ = std::make_shared<const shard_handle>(shard_handle{key_, cell_, std::move(notify)});
    node_.segments->note_change(key_, handle_);
  }

  void unregister() {
    handle_.reset();
    fetched_.clear();
    early_bytes_ = 0;
  }

  /// Warming must not stall the group's apply. No view can miss the delta: the first one is published after it.
  bool may_acknowledge_early(const shard_delta& delta) {
    if (phase_ != phase::loading || cell_->view() || !node_.segments->follows(key_)) return false;
    early_bytes_ += sizeof delta + delta.tombstones.size() * sizeof delta.tombstones[0];
    for (const auto& r : delta.rows) early_bytes_ += sizeof r + logical_bytes(r.data);
    return !delta.reload && early_bytes_ < limits::seal_bytes / 2;
  }

  void loading_failed(const failure& why) {
    if (std::exchange(refreshing_, false)) {  // the rows in memory are still right
      phase_ = phase::awake;
      refresh_due_ = false;
      delayed_send(this, std::chrono::milliseconds(build_backoff_ms), segments_fetched{std::make_shared<const open_segments>()});
      publish();
      return take_rows();
    }
    unregister();
    if (why.code == ec::not_ready) cell_->good_until_ms = 0;  // it will miss the end of a snapshot's restore
    log_event(why.code == ec::not_ready ? log_level::info : log_level::error, "shard", "rows can't be loaded",
              {{"tenant", to_string(key_.owner)}, {"collection", to_string(key_.collection)}, {"why", why.log_text}});
    phase_ = phase::asleep;
    cell_->degraded = true;
    anon_send(group_, detach_shard{key_, address()});
    for (auto& p : waiting_) p.deliver(wake_reply(failure(ec::tenant_unavailable, "The collection can't be read now")));
    waiting_.clear();
    acknowledge_all();
  }

  void acknowledge_all() {
    for (auto& one : std::exchange(coming_, {})) one.shown.deliver(result<bool>(true));
  }

  void loaded(loaded_shard& shard) {
    if (!shard.status) {
      loading_failed(shard.status.error());
      return;
    }
    for (const auto& one : coming_)
      if (one.delta->reload && one.delta->counters.last_seq > shard.loaded_to) return load();
    node_.index.segments_rejected += shard.rejected;
    if (shard.rejected > 0) node_.segments->set_follows(key_, false);
    refreshing_ = false;
    core_ = std::move(shard.core);
    take_index();
    loaded_to_ = shard.loaded_to;
    phase_ = phase::awake;
    cell_->degraded = false;
    auto early = std::exchange(coming_, {});
    for (auto& one : early)
      if (auto room = all_bytes; !apply(one, room)) log_event(log_level::error, "shard", "a change is missing in memory until the next restart");
    // Those who wait for the load are answered only when the cell says whether a build is due.
    auto waiting = std::exchange(waiting_, {});
    publish();
    look();
    for (auto& p : waiting) p.deliver(wake_reply(cell_));
    for (auto& one : early) one.shown.deliver(result<bool>(true));
  }

  caf::typed_response_promise<result<bool>> take(const std::shared_ptr<shard_delta>& delta) {
    auto promise = make_response_promise<result<bool>>();
    resting_ = false;
    cell_->changed_ms = node_.time.unix_ms();
    if (phase_ == phase::asleep) {
      promise.deliver(result<bool>(true));  // the store has it; the next wake-up reads it
      return promise;
    }
    if (may_acknowledge_early(*delta)) {
      coming_.push_back({delta, {}});  // delivering an empty promise does nothing
      promise.deliver(result<bool>(true));
      return promise;
    }
    coming_.push_back({delta, promise});
    if (coming_.size() == 1) take_rows();
    return promise;
  }

  /// Some rows, and the rest in later turns: searches need the worker, too. A view shows a delta whole or not at all.
  void take_rows() {
    std::size_t room = limits::shard_turn_bytes_max;
    while (phase_ == phase::awake && !coming_.empty()) {
      auto& next = coming_.front();
      if (!apply(next, room)) return load();
      if (next.rows_taken < next.delta->rows.size()) return send(this, take_more_rows{});
      auto shown = std::move(next.shown);
      coming_.pop_front();
      publish();
      shown.deliver(result<bool>(true));
      look();
    }
  }

  /// Rows as long as there is `room`; behind the last one the deletes. False: memory and store disagree.
  bool apply(coming_delta& coming, std::size_t& room) {
    constexpr std::size_t payload_weight = 8;  // its words are looked for
    auto& delta = *coming.delta;
    if (delta.reload && delta.counters.last_seq > loaded_to_) {
      cell_->good_until_ms = 0;  // a snapshot was restored: readers wait for the load, so it must not wait for a build
      std::exchange(ended_, std::stop_source()).request_stop();
      if (building_ && !build_claimed_->exchange(true)) building_ = false;
      return false;
    }
    for (; coming.rows_taken < delta.rows.size(); ++coming.rows_taken) {
      if (room == 0) return true;
      auto& r = delta.rows[coming.rows_taken];
      if (r.seq <= loaded_to_) continue;
      room -= std::min(room, sizeof r + r.data.vector.size() * sizeof(float) + payload_weight * r.data.payload.size());
      if (auto done = core_->insert(std::move(r)); !done) return diverged(done.error());
    }
    for (const auto& t : delta.tombstones) {
      if (t.at <= loaded_to_) continue;
      if (auto done = core_->erase(t.victim, t.at); !done) return diverged(done.error());
    }
    return true;
  }

  /// Memory and store disagree: memory is the copy, so it is read again. Searches keep the last good view meanwhile.
  bool diverged(const failure& why) {
    log_event(log_level::error, "shard", "memory differs from the store; reading it again",
              {{"tenant", to_string(key_.owner)}, {"collection", to_string(key_.collection)}, {"why", why.log_text}});
    cell_->degraded = true;
    return false;
  }

  void changed(const collection_record& record) {
    const bool other_index = record.config.hnsw != record_->config.hnsw || record.config.quantization != record_->config.quantization ||
                             record.notes != record_->notes;
    record_ = std::make_shared<const collection_record>(record);
    if (!other_index || phase_ != phase::awake) return;
    take_index();
    publish();
    look();
  }

  void take_index() {
    core_->set_hnsw(record_->config.hnsw);
    core_->set_encoding(vectors_as());
    core_->set_indexes(declared_indexes(record_->notes, &word_tokens, &make_field_analyzer));
  }

  void reclaim(reclaim_memory::action what) {
    if (what == reclaim_memory::action::unload) {
      unloading_ = true;
      return unload();
    }
    const std::size_t rows_min = what == reclaim_memory::action::seal ? limits::graph_rows_min : 1;
    if (phase_ != phase::awake || cell_->indexing || cell_->memory.now().unsealed_rows < rows_min) return;
    ++node_.memory->early_seals;
    resting_ = false;
    core_->freeze();
    look();
  }

  /// The store has every row, including those of deltas that no view shows yet. After a load or a build, `look` comes back here.
  void unload() {
    if (phase_ == phase::loading || building_) return;
    phase_ = phase::asleep;
    anon_send(group_, detach_shard{key_, address()});
    acknowledge_all();
    for (auto& p : std::exchange(flushing_, {})) p.deliver(result<bool>(false));
    core_.reset();
    cell_ = std::make_shared<view_cell>();
    unregister();
    show_size(nullptr);
  }

  void look() {
    if (unloading_) return send(this, look_for_builds{});  // not here: the caller still uses the core
    if (phase_ != phase::awake || building_ || resting_) return;
    if (!handle_) announce();
    refreshing_ = refresh_due_;
    if (refreshing_) return load();
    auto job = core_->next_job(!handle_ || !node_.segments->follows(key_));
    note_build(job.has_value());
    if (!job) {
      for (auto& p : flushing_) p.deliver(result<bool>(true));
      flushing_.clear();
      return;
    }
    building_ = true;
    const auto build_bytes = job->rows() * build_bytes_per_row(core_->config(), encrypted_);
    build_claimed_ = std::make_shared<std::atomic<bool>>(false);
    auto build = [&node = node_, claimed = build_claimed_, key = key_, build_bytes, job = std::move(*job), self = shard_actor(this), cell = std::weak_ptr(cell_)](const std::atomic<bool>& cancel) {
      if (claimed->exchange(true)) return;
      const auto say_runs = [&cell](bool runs) {
        if (const auto shown = cell.lock()) shown->set_build_runs(runs);
      };
      const auto begun = node.time.steady_us();
      const memory_charge working(*node.memory, memory_use::builds, build_bytes);
      say_runs(true);
      const auto has_room = make_shard_directory(node.kv, key, shard_directory(node, key));
      auto outcome = has_room ? job.run(cancel) : has_room.error();
      say_runs(false);
      if (outcome) node.index.built(static_cast<double>(node.time.steady_us() - begun) / 1e6);
      caf::anon_send(self, segment_built{std::make_shared<finished_build>(job.target().range, job.kind(), std::move(outcome))});
    };
    node_.builds.submit(key_.owner, ended_.get_token(), std::move(build));
  }

  void note_build(bool due) {
    if (cell_->indexing == due) return;
    (due ? cell_->build_began_ms : cell_->build_ended_ms) = node_.time.unix_ms();
    if (due) cell_->build_errors = 0;
    cell_->indexing = due;
  }

  /// True when a load was waiting for this build or its manifest; it begins.
  bool build_over() {
    building_ = false;
    if (phase_ == phase::loading) load();
    return phase_ != phase::awake;
  }

  void build_failed() {
    core_->give_up();
    if (!node_.builds.stopped()) delayed_send(this, std::chrono::milliseconds(build_backoff_ms), look_for_builds{});
  }

  void built(finished_build& build) {
    if (phase_ != phase::awake) {
      build_over();
      return;
    }
    if (!build.outcome) {
      building_ = false;
      if (build.outcome.error().code != ec::shutting_down)
        log_event(log_level::warn, "shard", "a segment could not be built; it is tried again",
                  {{"tenant", to_string(key_.owner)}, {"collection", to_string(key_.collection)},
                   {"why", build.outcome.error().log_text}});
      ++cell_->build_errors;
      cell_->changed.notify();
      const auto why = build.outcome.error().code;
      if (build.kind == job_kind::reopen && (why == ec::corrupt_data || why == ec::not_found)) {
        // It would fail for ever. A load takes the points instead of the file.
        load();
        return;
      }
      build_failed();
      return;
    }
    if (build.outcome->carried) tell_of_carried_graph(*build.outcome->carried);
    manifest_update update{key_, core_->config().directory, {}, build.range, build.outcome->file};
    const bool same_files = build.kind == job_kind::index;
    core_->install(std::move(*build.outcome));
    publish();
    if (same_files) {
      building_ = false;
      return look();
    }
    update.manifest = core_->manifest();
    auto fn = [&kv = node_.kv, update = std::move(update), self = shard_actor(this)] {
      caf::anon_send(self, manifest_recorded{std::make_shared<recorded_manifest>(record_manifest(kv, update))});
    };
    if (!node_.rt.submit_blocking(std::move(fn))) building_ = false;
  }

  void tell_of_carried_graph(const result<std::size_t>& rows) const {
    if (rows)
      log_event(log_level::info, "shard", "a segment was built on the graph of a backup",
                {{"tenant", to_string(key_.owner)}, {"collection", to_string(key_.collection)}, {"rows", *rows}});
    else
      log_event(log_level::warn, "shard", "the graph of a backup was of no use; its rows were linked anew",
                {{"tenant", to_string(key_.owner)}, {"collection", to_string(key_.collection)},
                 {"why", rows.error().log_text.empty() ? rows.error().message : rows.error().log_text}});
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
    flushing_.push_back(promise);
    look();
    return promise;
  }

  /// The newest view for the searchers, without what has ended, and its figures for the metrics.
  void publish() {
    if (!coming_.empty() && coming_.front().rows_taken > 0) return;  // at the end of that delta
    core_->hide_ended(node_.time.unix_ms());
    auto view = core_->publish();
    show_size(view.get());
    cell_->publish(std::move(view));
    if (cell_->memory.measure(*node_.memory, *cell_)) node_.loaded->add(key_, cell_);
    cell_->changed.notify();
    cell_->good_until_ms = core_->next_end_ms();
    for (auto& p : std::exchange(waiting_, {})) p.deliver(wake_reply(cell_));
  }

  void show_size(const shard_view* view) {
    index_figures::points now{};
    if (view)
      for (const auto& part : view->parts())
        now[static_cast<std::size_t>(part.rows->file() ? index_kind::sealed_rows : index_kind::mutable_rows)] +=
            static_cast<std::int64_t>(part.live);
    node_.index.replace(figures_, now);
    const auto bytes = view ? static_cast<std::int64_t>(view->memory().total()) : 0;
    if (const auto by = bytes - std::exchange(bytes_, bytes); by != 0) node_.index.resized(key_.owner, by);
  }

  node_services& node_;
  replication_group_actor group_;
  std::shared_ptr<const collection_record> record_;
  const shard_key key_;
  std::shared_ptr<view_cell> cell_;
  phase phase_ = phase::asleep;
  std::unique_ptr<shard_core> core_;
  index_figures::points figures_{};  ///< what `node_.index` counts of this shard
  std::int64_t bytes_ = 0;           ///< likewise
  seq_no loaded_to_;
  segment_registry::handle handle_;
  open_segments fetched_;     ///< for the next load
  bool refresh_due_ = false;  ///< a segment transfer has replaced the manifest
  bool refreshing_ = false;   ///< that is the only reason for the running load
  std::uint64_t early_bytes_ = 0;
  std::stop_source ended_;  ///< for its build
  const bool encrypted_ = guard_of(node_.data_dir).has_value();
  bool unloading_ = false;  ///< its collection has dropped the cell
  bool building_ = false;
  std::shared_ptr<std::atomic<bool>> build_claimed_;  ///< by the build when it starts, or by the shard to withdraw it
  bool resting_ = false;  ///< it may be ended any moment
  std::vector<caf::typed_response_promise<wake_reply>> waiting_;
  std::vector<caf::typed_response_promise<result<bool>>> flushing_;
  std::list<coming_delta> coming_;
};

}  // namespace

shard_actor spawn_shard(node_services& node, replication_group_actor group,
                        std::shared_ptr<const collection_record> record, shard_id shard) {
  return node.rt.system().spawn<shard_state>(std::ref(node), std::move(group), std::move(record), shard);
}

}  // namespace waggle
