#include "actors/data/collection_state.hpp"

#include <caf/actor_system.hpp>
#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/data/shard_state.hpp"
#include "actors/data/write_split.hpp"
#include "actors/protocol/collection_files.hpp"
#include "actors/runtime/ask_actor.hpp"
#include "base/checksum.hpp"
#include "base/text_out.hpp"
#include "storage/log/entry_codec.hpp"
#include "storage/seal/guard.hpp"

namespace waggle {
namespace {
constexpr int inner_deadline_ms = limits::ask_deadline_ms_max;
constexpr std::size_t history_minutes_max = 60;
constexpr std::chrono::milliseconds memory_recheck_interval(20);
constexpr std::int64_t load_wait_us_max = 5'000'000, write_delay_us_max = 2'000'000, unload_wait_us_max = 250'000;

class collection_state final : public collection_actor::base, public tenanted {
 public:
  collection_state(caf::actor_config& cfg, node_services& node, replication_group_actor group,
                   std::shared_ptr<const collection_record> record)
      : collection_actor::base(cfg),
        tenanted(record->owner),
        node_(node),
        group_(std::move(group)),
        record_(std::move(record)),
        shards_(record_->spread ? 0 : record_->config.shard_count),
        cells_(shards_.size()) {}

  behavior_type make_behavior() override {
    return {
        [this](const open_reader& m) { return open(m.who, m.views); },
        [this](const write_points& m) {
          auto promise = make_response_promise<write_reply>();
          if (!restoring_ && std::ranges::none_of(m.command->ops, holds_one_of<snapshot_task_op, delete_snapshot_op>)) keep_awake(m.who);
          write_within_budget(m.command, promise);
          return promise;
        },
        [this](const hold_points& m) -> result<bool> { return hold(m.ms); },
        [](const go_on& m) { (*m.with)(); },
        [this](const hold_is_over& m) {
          if (m.number == holds_) hold(0);
        },
        [this](const reclaim_memory& m) { reclaim(m.what); },
        [this](const load_estimated& m) {
          load_bytes_ = m.bytes;
          enter(residency::awaiting_memory, load_wait_us_max);
          try_load();
        },
        [this](const recheck_memory&) { recheck(); },
        [this](const flush_points& m) { return flush(m.who); },
        [this](const is_at_rest&) { return rest(); },
        [this](const catalog_changed& m) { changed(m.change); },
    };
  }

  /// Dropped shards end by themselves, once they have let go of their files.
  void on_exit() override {
    for (auto& s : shards_)
      if (s && !dropped_) caf::anon_send_exit(*s, caf::exit_reason::user_shutdown);
    shards_.clear();
    cells_.clear();
    loading_.resize(0);
    // Their promises refer to this actor, and would keep it alive.
    awaiting_load_.clear();
    delayed_.clear();
  }

  const char* name() const override { return "collection"; }

 private:
  using reader_reply = result<std::shared_ptr<const collection_reader>>;
  using write_reply = result<write_outcome>;
  using write_promise = caf::typed_response_promise<write_reply>;
  using continuation = std::function<void(const failure*)>;  ///< null: go on
  enum class residency { unloaded, estimating, awaiting_memory, loaded, unloading };
  struct delayed_write {
    std::shared_ptr<write_command> command;
    write_promise promise;
    std::uint64_t bytes;
    std::int64_t until_us;
  };

  shard_actor shard(std::size_t i) {
    if (!shards_[i])
      shards_[i] = spawn_shard(node_, group_, record_, shard_id(static_cast<std::uint32_t>(i)));
    return *shards_[i];
  }

  std::shared_ptr<const collection_reader> make_reader() {
    return std::make_shared<collection_reader>(record_, node_.kv, node_.time, cells_, history_, &node_);
  }

  std::vector<shard_actor> all_shards() {
    std::vector<shard_actor> all;
    for (std::size_t i = 0; i < shards_.size(); ++i) all.push_back(shard(i));
    return all;
  }

  bool has_cells() const {
    return std::all_of(cells_.begin(), cells_.end(), [](const auto& cell) { return cell != nullptr; });
  }

  caf::typed_response_promise<reader_reply> open(const tenant_context& who, bool views) {
    auto promise = make_response_promise<reader_reply>();
    if (auto reader = make_reader(); !views || restoring_ || (has_cells() && !reader->is_late() && residency_ != residency::unloading)) {
      promise.deliver(reader_reply(std::move(reader)));
      return promise;
    }
    wake(who, [this, promise](const failure* why) mutable {
      if (why)
        promise.deliver(reader_reply(*why));
      else
        promise.deliver(reader_reply(make_reader()));
    });
    return promise;
  }

  /// What is written to is kept in memory from the first write on: its segments are built while data comes in, and the
  /// first search finds them.
  void keep_awake(const tenant_context& who) {
    if (waking_ == 0 && awaiting_load_.empty() && !has_cells()) wake(who, [](const failure*) {});
  }

  /// Loads the shards, when the memory budget has room for all of them.
  void wake(const tenant_context& who, continuation then) {
    if (residency_ != residency::loaded && !record_->spread) {
      awaiting_load_.emplace_back(who, std::move(then));
      if (residency_ == residency::unloaded) estimate_load();
      return;
    }
    ++waking_;
    gather<std::shared_ptr<const view_cell>>(
        this, all_shards(), wake_shard{who}, inner_deadline_ms,
        [this, then = std::move(then)](std::vector<result<std::shared_ptr<const view_cell>>> replies) {
          --waking_;
          loading_.resize(0);
          std::optional<failure> why;
          for (std::size_t i = 0; i < replies.size() && !record_->spread; ++i) {
            if (replies[i])
              cells_[i] = std::move(*replies[i]);
            else if (!why)
              why = replies[i].error();
          }
          then(why ? &*why : nullptr);
        });
  }

  void enter(residency next, std::int64_t for_us) {
    residency_ = next;
    residency_until_us_ = node_.time.steady_us() + for_us;
  }

  void estimate_load() {
    // Where all of the tenant's data fits with ease, the counters need not be read.
    if (const auto all = node_.accounts.bytes_of(record_->owner); all && node_.memory->has_spare(4 * *all)) {
      loading_.resize(*all);
      return admit_load();
    }
    residency_ = residency::estimating;
    auto estimate = [&node = node_, record = record_, self = collection_actor(this)] {
      // If the store fails, so will the load, which reports it.
      const auto held = collection_reader(record, node.kv, node.time, {}).summary();
      load_estimated message;
      if (held) message.bytes = estimate_load_bytes(record->config, held->counters.points, held->counters.bytes, guard_of(node.data_dir).has_value());
      caf::anon_send(self, std::move(message));
    };
    if (const auto queued = node_.rt.submit_blocking(std::move(estimate)); !queued) refuse_load(queued.error());
  }

  void try_load() {
    if (record_->spread || loading_.try_resize(load_bytes_)) return admit_load();
    if (node_.time.steady_us() < residency_until_us_) return recheck_later();
    refuse_load(node_.memory->refuse("loading collection '" + record_->config.name + "'"));
  }

  void admit_load() {
    residency_ = residency::loaded;
    for (auto& [who, then] : std::exchange(awaiting_load_, {})) wake(who, std::move(then));
    if (waking_ == 0) loading_.resize(0);
  }

  void refuse_load(const failure& why) {
    residency_ = residency::unloaded;
    for (const auto& waiter : std::exchange(awaiting_load_, {})) waiter.second(&why);
  }

  void reclaim(reclaim_memory::action what) {
    if (what != reclaim_memory::action::unload) return tell_shards(what);
    if (residency_ != residency::loaded || restoring_) return;
    enter(residency::unloading, unload_wait_us_max);
    try_unload();
  }

  void tell_shards(reclaim_memory::action what) {
    for (auto& s : shards_)
      if (s) anon_send(*s, reclaim_memory{record_->owner, record_->id, what});
  }

  /// A reader that outlived the unload would miss later writes. Every reader with cells shares `history_`, and only this
  /// actor makes them, so the count says whether one is left. New searches wait meanwhile.
  void try_unload() {
    if (history_.use_count() > 1 || waking_ > 0) {
      if (node_.time.steady_us() < residency_until_us_) return recheck_later();
      return admit_load();
    }
    const auto held = memory_held();
    tell_shards(reclaim_memory::action::unload);
    for (auto& cell : cells_) cell = nullptr;
    ++node_.memory->unloads;
    residency_ = awaiting_load_.empty() ? residency::unloaded : residency::estimating;
    // The load for which this one has made room goes first.
    if (!awaiting_load_.empty()) delayed_send(this, 5 * memory_recheck_interval, load_estimated{held.unsealed + held.indexes});
  }

  shard_memory::usage memory_held() const {
    shard_memory::usage all;
    for (const auto& cell : cells_) {
      const auto one = cell ? cell->memory.now() : shard_memory::usage{};
      all.unsealed += one.unsealed;
      all.indexes += one.indexes;
    }
    return all;
  }

  write_admission admission_of(std::uint64_t bytes) {
    for (const auto& cell : cells_)
      if (cell) cell->memory.touch();
    if (bytes == 0 || record_->spread) return write_admission::admit;
    const auto held = memory_held();
    return node_.memory->admit_write(bytes, held.unsealed, held.indexes);
  }

  void write_within_budget(const std::shared_ptr<write_command>& command, const write_promise& promise) {
    const auto bytes = added_row_bytes(command->ops, record_->config.dimension);
    if (admission_of(bytes) == write_admission::admit) return write(command, promise);
    ++node_.memory->delayed_writes;
    delayed_.push_back({command, promise, bytes, node_.time.steady_us() + write_delay_us_max});
    recheck_later();
  }

  void recheck_later() {
    if (!std::exchange(recheck_due_, true)) delayed_send(this, memory_recheck_interval, recheck_memory{});
  }

  void recheck() {
    recheck_due_ = false;
    if (residency_ == residency::awaiting_memory) try_load();
    if (residency_ == residency::unloading) try_unload();
    for (auto& one : std::exchange(delayed_, {})) {
      const auto admission = admission_of(one.bytes);
      if (admission != write_admission::admit && node_.time.steady_us() < one.until_us) {
        delayed_.push_back(std::move(one));
      } else if (admission != write_admission::refuse) {
        write(one.command, one.promise);
      } else {
        auto why = node_.memory->refuse("more points");
        name_collection(why);
        one.promise.deliver(write_reply(std::move(why)));
      }
    }
    if (delayed_.empty()) return;
    if (memory_held().unsealed >= memory_budget::small_bytes / 2) tell_shards(reclaim_memory::action::seal_all);
    recheck_later();
  }

  bool hold(int ms) {
    is_held_ = ms > 0;
    if (is_held_)
      delayed_send(this, std::chrono::milliseconds(ms), hold_is_over{++holds_});
    else
      for (auto& [command, promise] : std::exchange(held_, {})) write(command, promise);
    return writing_ == 0;
  }

  void write(const std::shared_ptr<write_command>& command, write_promise promise) {
    if ((is_held_ || restoring_ || restores_proposed_ > 0 || record_->spread) && std::ranges::any_of(command->ops, is_about_points)) {
      if (!record_->spread) return held_.push_back({command, promise});
      write_outcome elsewhere;
      elsewhere.code = ec::not_ready;
      elsewhere.collection = *record_;
      promise.deliver(write_reply(std::move(elsewhere)));
      return;
    }
    log_entry entry;
    entry.owner = record_->owner;
    entry.collection = record_->id;
    entry.request = request_id_of(record_->owner, command->request_key);
    entry.fingerprint = command->fingerprint;
    entry.time_ms = node_.time.unix_ms();
    entry.limits = command->limits;
    const bool growing = grows(command->ops);
    const bool restores = begins_restore(command->ops);
    restores_proposed_ += restores;
    const bool large = command->large && !restores;
    auto split = split_write(std::move(*command), record_->config.shard_count);
    if (split.parts.empty()) {
      promise.deliver(write_reply(write_outcome{}));
      return;
    }
    entry.parts = std::move(split.parts);
    ++writing_;
    if (large) return encode_on_pool(std::move(entry), growing, std::move(split.places), std::move(promise));
    propose_entry(std::make_shared<std::string>(encode_entry(entry)), growing, restores, std::move(split.places), std::move(promise));
  }

  void encode_on_pool(log_entry entry, bool growing, std::vector<std::size_t> order, write_promise promise) {
    const auto bytes = std::make_shared<std::string>();
    const auto then = std::make_shared<std::function<void()>>(
        [this, bytes, growing, places = std::move(order), promise] { propose_entry(bytes, growing, false, places, promise); });
    auto encode = [self = collection_actor(this), &rt = node_.rt, whole = std::move(entry), bytes, then] {
      const auto began_ns = cpu_meter::thread_cpu_ns();
      try {
        *bytes = encode_entry(whole);
      } catch (const std::exception&) {
        bytes->clear();
      }
      rt.charge(whole.owner, (cpu_meter::thread_cpu_ns() - began_ns) / 1000);
      caf::anon_send(self, go_on{then});
    };
    if (!node_.rt.submit_long(record_->owner, std::move(encode), long_kind::handler)) (*then)();
  }

  /// `bytes` is empty if the entry could not be encoded.
  void propose_entry(std::shared_ptr<std::string> bytes, bool growing, bool restores, std::vector<std::size_t> order, write_promise promise) {
    auto settle = [this, promise, restores](write_reply reply) mutable {
      --writing_;
      if (restores && --restores_proposed_ == 0 && !is_held_) hold(0);
      note_count();
      promise.deliver(std::move(reply));
      if (dropped_ && writing_ == 0) quit();
    };
    if (bytes->empty()) return settle(write_reply(failure(ec::not_ready, "The node is stopping or overloaded; nothing was written")));
    ask_actor<write_outcome>(
        this, group_, propose{record_->owner, std::move(bytes), growing},
        inner_deadline_ms,
        [settle, places = std::move(order)](write_outcome& outcome) mutable {
          if (outcome.code == ec::ok) restore_order(outcome, places);
          settle(write_reply(std::move(outcome)));
        },
        [this, settle](failure why) mutable {
          if (why.code == ec::queue_full) name_collection(why);
          settle(write_reply(why));
        });
  }

  /// QUEUE_FULL's details name the collection; the group, which counts, doesn't know it.
  void name_collection(failure& f) const {
    std::string details = "{\"collection\":";
    append_json_string(details, record_->config.name);
    details += f.details.size() > 2 ? "," + f.details.substr(1) : "}";
    f.details = std::move(details);
  }

  caf::typed_response_promise<result<bool>> flush(const tenant_context& who) {
    auto promise = make_response_promise<result<bool>>();
    wake(who, [this, promise, who](const failure* why) mutable {
      if (why && why->code == ec::queue_full) {
        promise.deliver(result<bool>(*why));
        return;
      }
      ++waking_;
      gather<bool>(this, all_shards(), flush_shard{who}, inner_deadline_ms, [this, promise](std::vector<result<bool>> flushed) mutable {
        --waking_;
        for (const auto& f : flushed)
          if (!f) {
            promise.deliver(result<bool>(f.error()));
            return;
          }
        promise.deliver(result<bool>(true));
      });
    });
    return promise;
  }

  caf::typed_response_promise<result<bool>> rest() {
    auto promise = make_response_promise<result<bool>>();
    if (writing_ > 0 || waking_ > 0 || !awaiting_load_.empty() || !delayed_.empty() || is_held_) {
      promise.deliver(result<bool>(false));
      return promise;
    }
    std::vector<shard_actor> awake;
    for (const auto& s : shards_)
      if (s) awake.push_back(*s);
    gather<bool>(this, awake, is_at_rest{}, inner_deadline_ms, [promise](std::vector<result<bool>> replies) mutable {
      promise.deliver(result<bool>(std::all_of(replies.begin(), replies.end(), [](const auto& r) { return r && *r; })));
    });
    return promise;
  }

  void changed(const std::shared_ptr<const catalog_change>& news) {
    const auto& change = *news;
    record_ = std::make_shared<const collection_record>(change.record);
    if (std::exchange(restoring_, !change.dropped && record_->restoring()) && !is_held_) hold(0);
    if (!change.dropped && !record_->spread) {
      for (auto& s : shards_)
        if (s) anon_send(*s, catalog_changed{news});
      return;
    }
    for (auto& s : shards_)
      if (s) anon_send(*s, drop_shard{});
    forget_files(node_, *record_);
    if (record_->spread) {
      shards_.clear();
      cells_.clear();
    }
    hold(0);
    for (const auto& one : std::exchange(delayed_, {})) write(one.command, one.promise);
    if (!change.dropped) return;
    refuse_load(failure(ec::collection_not_found, "Collection '" + record_->config.name + "' not found"));
    // The write that dropped it is still to be answered.
    dropped_ = true;
    if (writing_ == 0) quit();
  }

  /// One sample a minute, the last hour's.
  void note_count() {
    if (record_->spread) return;
    const auto now = node_.time.unix_ms();
    std::uint64_t count = 0;
    for (const auto& cell : cells_) {
      const auto view = cell ? cell->view() : nullptr;
      if (!view) return;  // asleep: not known without reading the disk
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

  node_services& node_;
  replication_group_actor group_;
  std::shared_ptr<const collection_record> record_;
  std::vector<std::optional<shard_actor>> shards_;
  std::vector<std::shared_ptr<const view_cell>> cells_;
  const std::shared_ptr<history_cell> history_ = std::make_shared<history_cell>();
  std::size_t waking_ = 0;  ///< wakes and flushes that the shards have not answered
  residency residency_ = residency::unloaded;
  std::int64_t residency_until_us_ = 0;  ///< when a wait for memory, or for readers to end, is given up
  std::uint64_t load_bytes_ = 0;
  memory_charge loading_{*node_.memory, memory_use::loads};
  std::vector<std::pair<tenant_context, continuation>> awaiting_load_;
  std::vector<delayed_write> delayed_;
  bool recheck_due_ = false;
  bool dropped_ = false;
  bool is_held_ = false;
  bool restoring_ = record_->restoring();  ///< no shard can load, and writes of points are held
  std::size_t restores_proposed_ = 0;      ///< apply would refuse a write that followed one
  std::uint64_t holds_ = 0;  ///< so far
  std::vector<std::pair<std::shared_ptr<write_command>, write_promise>> held_;  ///< as many as the tenant may have in flight
  std::size_t writing_ = 0;  ///< writes not answered yet
};

}  // namespace

collection_actor spawn_collection(node_services& node, replication_group_actor group,
                                  std::shared_ptr<const collection_record> record) {
  return node.rt.system().spawn<collection_state>(std::ref(node), std::move(group), std::move(record));
}

request_id request_id_of(const tenant_id& owner, std::string_view key) {
  request_id id;
  if (key.empty()) return id;
  std::string text(reinterpret_cast<const char*>(owner.bytes.data()), owner.bytes.size());
  text += key;
  const auto digest = sha256(text);
  std::copy_n(digest.begin(), id.bytes.size(), id.bytes.begin());
  return id;
}

}  // namespace waggle
