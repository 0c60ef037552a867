#include "actors/data/collection_state.hpp"

#include <caf/actor_system.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/data/collection_shards.hpp"
#include "actors/data/entry_proposer.hpp"
#include "actors/data/write_split.hpp"
#include "actors/data/write_throttle.hpp"
#include "actors/protocol/collection_files.hpp"
#include "base/checksum.hpp"
#include "base/text_out.hpp"
#include "storage/apply/embedding_usage.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/kv/value_sharing.hpp"
#include "storage/log/entry_codec.hpp"

namespace waggle {
namespace {
constexpr int inner_deadline_ms = limits::ask_deadline_ms_max;

/// It needs neither the collection's points nor its indexes.
bool needs_only_catalog(const operation& op) {
  return holds_one_of<delete_collection_op, delete_unchanged_op, rename_collection_op, change_aliases_op, adopt_collection_uuid_op, precondition_op>(op);
}

class collection_state final : public collection_actor::base, public tenanted {
 public:
  collection_state(caf::actor_config& cfg, node_services& node, replication_group_actor group,
                   std::shared_ptr<const collection_record> record)
      : collection_actor::base(cfg),
        tenanted(record->owner),
        node_(node),
        group_(std::move(group)),
        record_(std::move(record)),
        shards_(this, node, group_, record_),
        proposer_(this, node, group_, record_),
        throttle_(*node.memory) {}

  behavior_type make_behavior() override {
    return {
        [this](const open_reader& m) { return open(m); },
        [this](const write_points& m) {
          auto promise = make_response_promise<write_reply>();
          if (!restoring_ && record_->is_indexed() && std::ranges::none_of(m.command->ops, holds_one_of<snapshot_task_op, delete_snapshot_op, filter_write_op, fork_collection_op>)) shards_.preload(m.who);
          proposer_.count_replaced_chunks(m.who, m.command, [this, command = m.command, promise] { write_within_budget(command, promise); });
          return promise;
        },
        [this](const hold_points& m) -> result<bool> { return hold(m.ms); },
        [](const go_on& m) { (*m.with)(); },
        [this](const hold_is_over& m) {
          if (m.number == holds_) hold(0);
        },
        [this](const reclaim_memory& m) { shards_.reclaim(m.what); },
        [this](const load_estimated& m) { shards_.estimated(m.bytes); },
        [this](const recheck_memory&) { recheck(); },
        [this](const flush_points& m) { return flush(m.who); },
        [this](const is_at_rest&) { return rest(); },
        [this](const catalog_changed& m) { changed(m.change); },
    };
  }

  void on_exit() override {
    shards_.on_exit();
    // Their promises refer to this actor, and would keep it alive.
    throttle_.clear();
    held_.clear();
  }

  const char* name() const override { return "collection"; }

 private:
  using reader_reply = result<std::shared_ptr<const collection_reader>>;
  using write_reply = result<write_outcome>;
  using write_promise = caf::typed_response_promise<write_reply>;

  std::int64_t time_left_us(std::int64_t deadline_us) const {
    constexpr std::int64_t most_us = std::int64_t{1000} * inner_deadline_ms;
    return deadline_us == 0 ? most_us : std::min(most_us, deadline_us - node_.time.steady_us());
  }

  caf::typed_response_promise<reader_reply> open(const open_reader& m) {
    auto promise = make_response_promise<reader_reply>();
    if (auto reader = shards_.make_yielding_reader(); !m.views || !record_->is_indexed() || restoring_ || (reader->has_views() && !reader->is_late())) {
      promise.deliver(reader_reply(std::move(reader)));
      return promise;
    }
    shards_.load(m.who, time_left_us(m.deadline_us), [this, promise](const failure* why) mutable {
      // A restore that has begun meanwhile fails the load. The reader shows it, and its caller waits for the end.
      if (why && !restoring_ && !record_->offloaded())
        promise.deliver(reader_reply(*why));
      else
        promise.deliver(reader_reply(shards_.make_reader()));
    });
    return promise;
  }

  void write_within_budget(const std::shared_ptr<write_command>& command, write_promise promise) {
    const auto bytes = added_row_bytes(command->ops, record_->config.dimension);
    if (record_->spread || record_->offloaded() || throttle_.admits(bytes, shards_.memory_held())) return write(command, std::move(promise));
    throttle_.delay(bytes, node_.time.steady_us(), time_left_us(command->deadline_us), [this, command, promise](const failure* why) mutable {
      if (!why) return write(command, promise);
      auto refusal = *why;
      name_collection(refusal);
      promise.deliver(write_reply(std::move(refusal)));
    });
    shards_.recheck_later();
  }

  void recheck() {
    shards_.recheck();
    const auto held = shards_.memory_held();
    throttle_.recheck(held, node_.time.steady_us());
    if (throttle_.empty()) return;
    if (held.unsealed >= memory_budget::small_bytes / 2) shards_.reclaim(reclaim_memory::action::seal_all);
    shards_.recheck_later();
  }

  bool hold(int ms) {
    is_held_ = ms > 0;
    if (is_held_)
      delayed_send(this, std::chrono::milliseconds(ms), hold_is_over{++holds_});
    else
      for (auto& [command, promise] : std::exchange(held_, {})) write(command, promise);
    return writing_ == 0;
  }

  /// A fork or a large snapshot is acknowledged before apply reads its points. In a cluster, another replica has the vectors.
  bool may_need_lost_vectors(const write_command& command) const {
    const auto reads_vectors = [](const operation& op) {
      const auto* task = std::get_if<snapshot_task_op>(&op);
      return (task && task->what == snapshot_task_op::action::create) || holds_one_of<fork_collection_op>(op);
    };
    return !node_.peers && std::ranges::any_of(command.ops, reads_vectors) && value_sharing::has_lost_vectors(node_.kv, record_->owner, record_->id);
  }

  void write(const std::shared_ptr<write_command>& command, write_promise promise) {
    const bool locked = (locked_ || restores_proposed_ > 0) && std::ranges::none_of(command->ops, holds_one_of<filter_write_op>);
    // Whatever needs the lock takes its turn among the staged writes.
    const auto needs_lock = [](const operation& op) {
      const auto* task = std::get_if<snapshot_task_op>(&op);
      return is_about_points(op) || holds_one_of<replace_collection_op, fork_collection_op>(op) || (task && task->what < snapshot_task_op::action::step);
    };
    const bool queues = (proposer_.is_staging() || (locked_ && record_->has_staged_write())) && std::ranges::any_of(command->ops, needs_lock);
    const bool onloads = record_->offloaded() && !command->replay_only && !std::ranges::all_of(command->ops, needs_only_catalog);
    if (queues || onloads || ((is_held_ || locked || record_->spread) && std::ranges::any_of(command->ops, is_about_points))) {
      if (!record_->spread && !onloads) {
        held_.emplace_back(command, promise);
        return watch_lock();
      }
      write_outcome elsewhere;
      elsewhere.code = ec::not_ready;
      elsewhere.collection = *record_;
      promise.deliver(write_reply(std::move(elsewhere)));
      return;
    }
    if (may_need_lost_vectors(*command)) {
      promise.deliver(write_reply(failure(ec::tenant_unavailable, "Some of the collection's vectors are damaged; write those points again or delete them, or restore a backup")));
      return;
    }
    // Only now: if waiting counted as use, collections whose writers all wait for memory would never be unloaded.
    shards_.touch();
    log_entry entry;
    entry.owner = record_->owner;
    entry.collection = record_->id;
    entry.request = request_id_of(record_->owner, command->request_key);
    if (!entry.request.is_nil()) entry.retention = node_.request_ids;
    entry.fingerprint = command->fingerprint;
    entry.time_ms = node_.time.unix_ms();
    entry.limits = command->limits;
    const bool growing = grows(command->ops);
    const bool restores = begins_restore(command->ops);
    if (restores && proposer_.is_encoding()) {  // it would overtake those writes, and apply would refuse them; its proposer retries
      promise.deliver(write_reply(refused_entry(ec::not_ready, failure_reason::snapshot_task_running)));
      return;
    }
    restores_proposed_ += restores;
    const bool replay_only = command->replay_only;
    const bool large = command->large && !restores;
    const bool staged = !replay_only && proposer_.needs_staging(*command);
    const auto on_proposed = std::move(command->on_proposed);
    const auto embedded = std::move(command->embedded);
    auto split = split_write(std::move(*command), record_->config.shard_count);
    entry.embedded = in_entry_order(embedded, split.places);
    if (split.parts.empty()) {
      promise.deliver(write_reply(write_outcome{}));
      return;
    }
    if (replay_only)
      entry.collection = {};  // should the id have expired by now, apply refuses the entry
    else
      entry.parts = std::move(split.parts);
    ++writing_;
    auto answer = answer_to(std::move(split.places), std::move(promise), restores);
    if (staged) return stage(std::move(entry), growing, std::move(answer));
    if (large) return proposer_.encode_and_send(std::move(entry), growing, std::move(answer));
    proposer_.send(encode_entry(entry), growing, answer);
    if (on_proposed) on_proposed();
  }

  void stage(log_entry entry, bool growing, write_answer answer) {
    proposer_.stage(std::move(entry), growing, [this, answer = std::move(answer)](write_reply reply) {
      if (!is_held_) hold(0);
      answer(std::move(reply));
    });
  }

  void watch_lock() {
    if (locked_) proposer_.watch_lock([this] { return locked_ && (!held_.empty() || writing_ > 0); });
  }

  write_answer answer_to(std::vector<std::size_t> order, write_promise promise, bool restores) {
    return [this, places = std::move(order), promise, restores](write_reply reply) {
      if (reply && reply->code == ec::ok) restore_order(*reply, places);
      if (!reply && reply.error().code == ec::queue_full) {
        auto why = reply.error();
        name_collection(why);
        reply = std::move(why);
      }
      // The first attempt of a repeated request may be the staged write that no view shows yet.
      if (reply && reply->repeated && locked_ && record_->writing()) {
        return proposer_.finish_task([this, promise, restores, reply](const write_reply& last) {
          settle(promise, last ? reply : last, restores);
        });
      }
      settle(promise, std::move(reply), restores);
    };
  }

  void settle(write_promise promise, write_reply reply, bool restores) {
    --writing_;
    if (restores && --restores_proposed_ == 0 && !is_held_) hold(0);
    shards_.note_count();
    promise.deliver(std::move(reply));
    if (dropped_ && writing_ == 0) quit();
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
    shards_.flush(who, [promise](const result<bool>& flushed) mutable { promise.deliver(result<bool>(flushed)); });
    return promise;
  }

  caf::typed_response_promise<result<bool>> rest() {
    auto promise = make_response_promise<result<bool>>();
    if (writing_ > 0 || !throttle_.empty() || is_held_)
      promise.deliver(result<bool>(false));
    else
      shards_.ask_at_rest([promise](const result<bool>& at_rest) mutable { promise.deliver(result<bool>(at_rest)); });
    return promise;
  }

  void changed(const std::shared_ptr<const catalog_change>& news) {
    const auto& change = *news;
    record_ = std::make_shared<const collection_record>(change.record);
    if (change.dropped && is_held_)
      for (auto& held : std::exchange(held_, {})) held.second.deliver(write_reply(collection_was_replaced()));
    restoring_ = !change.dropped && record_->restoring() && !record_->writing();
    if (std::exchange(locked_, !change.dropped && record_->locked()) && !is_held_) hold(0);
    if (writing_ > 0) watch_lock();
    shards_.changed(record_, news);
    if (!change.dropped && !record_->spread && !record_->offloaded()) return;
    if (!change.restorable) forget_files(node_, *record_);
    hold(0);
    throttle_.release_all();
    if (!change.dropped) return;
    // The write that dropped it is still to be answered.
    dropped_ = true;
    if (writing_ == 0) quit();
  }

  node_services& node_;
  replication_group_actor group_;
  std::shared_ptr<const collection_record> record_;
  collection_shards shards_;
  entry_proposer proposer_;
  write_throttle throttle_;
  bool dropped_ = false;
  bool is_held_ = false;
  bool restoring_ = record_->restoring() && !record_->writing();  ///< no shard can load for long
  bool locked_ = record_->locked();        ///< writes of points are held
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
