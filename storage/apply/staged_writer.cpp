#include "storage/apply/staged_writer.hpp"

#include <algorithm>
#include <iterator>
#include <memory>
#include <optional>
#include <utility>

#include "base/clock.hpp"
#include "storage/apply/rehearsal.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/apply/state_machine.hpp"
#include "storage/log/entry_codec.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
using staged_action = filter_write_op::action;

std::string entry_with(const staging_host& host, const tenant_id& owner, collection_id collection, operation op) {
  log_entry entry;
  entry.owner = owner;
  entry.collection = collection;
  entry.time_ms = host.time.unix_ms();
  entry.parts.emplace_back().ops.push_back(std::move(op));
  return encode_entry(entry);
}

/// Never a 429 or a 507, which would say that nothing was written.
failure committed_but_unfinished() {
  failure why(ec::not_ready,
              "The write could not be confirmed; it may have happened. Repeat it with the same request id");
  why.retry_after_seconds = 1;
  return why;
}

class step_proposer : public std::enable_shared_from_this<step_proposer> {
 public:
  step_proposer(staging_host host, const tenant_id& owner, collection_id collection, write_answer done)
      : host_(std::move(host)), owner_(owner), collection_(collection), done_(std::move(done)) {}

  void propose(std::uint64_t step) {
    const auto op = bounded_step(snapshot_task_op::action::freeing_step, step);
    host_.propose(
        entry_with(host_, owner_, collection_, op), false,
        [self = shared_from_this(), step](result<write_outcome> outcome) { self->stepped(step, std::move(outcome)); });
  }

 private:
  void stepped(std::uint64_t step, result<write_outcome> outcome) {
    constexpr int failures_max = 50;
    constexpr std::chrono::milliseconds pause(100);
    const auto code = outcome ? outcome->code : outcome.error().code;
    // A collection that was deleted meanwhile has nothing left to write.
    const bool ended = code == ec::ok && (outcome->items.empty() || outcome->items.front().seq.value == 0);
    if (ended || code == ec::collection_not_found) return done_(std::move(outcome));
    if (code == ec::ok) return propose(outcome->items.front().seq.value);
    if (++failures_ == failures_max || code == ec::shutting_down) return done_(committed_but_unfinished());
    host_.after(pause, [self = shared_from_this(), step] { self->propose(step); });
  }

  const staging_host host_;
  const tenant_id owner_;
  const collection_id collection_;
  const write_answer done_;
  int failures_ = 0;
};

class staged_writer : public std::enable_shared_from_this<staged_writer> {
 public:
  staged_writer(staging_host host, log_entry entry, bool grows, std::uint64_t attempt, write_answer done)
      : host_(std::move(host)), entry_(std::move(entry)), grows_(grows), attempt_(attempt), done_(std::move(done)) {}

  void lock() { propose({staged_action::prepare, attempt_}, grows_, &staged_writer::locked); }

 private:
  using continuation = void (staged_writer::*)(result<write_outcome>);

  static bool is_ok(const result<write_outcome>& outcome) { return outcome && outcome->code == ec::ok; }

  void propose(filter_write_op op, bool grows, continuation next) {
    send(entry_with(host_, entry_.owner, entry_.collection, std::move(op)), grows, next);
  }
  void send(std::string entry, bool grows, continuation next) {
    host_.propose(std::move(entry), grows, [self = shared_from_this(), next](result<write_outcome> outcome) {
      if (next != nullptr) (*self.*next)(std::move(outcome));
    });
  }
  /// Goes on whatever the outcome: the lock also expires.
  void unlock(void (staged_writer::*next)()) {
    const filter_write_op op{staged_action::abort, attempt_};
    host_.propose(entry_with(host_, entry_.owner, entry_.collection, op), false,
                  [self = shared_from_this(), next](const result<write_outcome>& /*unlocked*/) { (*self.*next)(); });
  }
  void run(void (staged_writer::*work)(), void (staged_writer::*next)()) {
    const auto self = shared_from_this();
    if (!host_.run([self, work] { (*self.*work)(); }, [self, next] { (*self.*next)(); }))
      abort(failure(ec::not_ready, "The node is stopping or overloaded; nothing was written"));
  }

  void locked(result<write_outcome> outcome) {
    // Writes go on beside a snapshot, which may take long.
    if (outcome && outcome->reason == failure_reason::snapshot_task_running) return write_whole();
    if (outcome && !is_ok(outcome)) return done_(std::move(outcome));
    if (!outcome) return abort(std::move(outcome));
    renew_later();
    run(&staged_writer::rehearse, &staged_writer::rehearsed);
  }

  /// The lock expires unless an entry of its owner arrives.
  void renew_later() {
    constexpr std::chrono::milliseconds interval(500);
    host_.after(interval, [weak = weak_from_this()] {
      const auto self = weak.lock();
      if (!self || !self->rehearsing_) return;
      self->propose({staged_action::stage_changes, self->attempt_}, false, nullptr);
      self->renew_later();
    });
  }

  /// On another thread, while the proposer's reads only the entry's owner and collection.
  void rehearse() {
    auto plan = state_machine::rehearse(host_.kv, entry_, attempt_, host_.chunk_max);
    if (plan.what == rehearsed_write::verdict::stage) {
      std::vector<shard_ops> commit(1);
      for (const auto& part : entry_.parts)
        std::ranges::remove_copy_if(part.ops, std::back_inserter(commit.front().ops), is_staged_operation);
      commit.front().ops.emplace_back(
          filter_write_op{staged_action::commit_changes, attempt_, plan.chunks.size(), std::move(plan.summary)});
      entry_.parts = std::move(commit);
    }
    plan_ = std::move(plan);
  }

  void rehearsed() {
    rehearsing_ = false;
    if (plan_.what == rehearsed_write::verdict::answered) return abort(std::move(plan_.answer));
    if (plan_.what == rehearsed_write::verdict::single_entry) return unlock(&staged_writer::write_whole);
    stage();
  }

  /// Two at a time, so that one is synced while the other is applied.
  void stage() {
    constexpr std::size_t in_flight_max = 2;
    while (!refusal_ && in_flight_ < in_flight_max && sent_ < plan_.chunks.size()) {
      const auto number = sent_++;
      ++in_flight_;
      propose({staged_action::stage_changes, attempt_, number, std::move(plan_.chunks[number])}, grows_,
              &staged_writer::staged);
    }
    if (in_flight_ > 0 || std::exchange(staged_all_, true)) return;
    if (refusal_) return abort(std::move(*refusal_));
    entry_.time_ms = host_.time.unix_ms();
    send(encode_entry(entry_), grows_, &staged_writer::committed);
  }
  void staged(result<write_outcome> outcome) {
    --in_flight_;
    if (!is_ok(outcome) && !refusal_) refusal_ = std::move(outcome);
    stage();
  }

  void committed(result<write_outcome> outcome) {
    // An abort does nothing to a commit that was only unconfirmed.
    if (!is_ok(outcome) || outcome->repeated) return abort(std::move(outcome));
    answer_ = std::move(outcome);
    finish();
  }

  void write_whole() {
    rehearsing_ = false;
    run(&staged_writer::encode_whole, &staged_writer::propose_whole);
  }
  void encode_whole() { whole_ = encode_entry(entry_); }
  void propose_whole() { host_.propose(std::move(whole_), grows_, done_); }

  void abort(result<write_outcome> answer) {
    rehearsing_ = false;
    answer_ = std::move(answer);
    // Another attempt of a repeated request may have committed, and still have steps to do.
    unlock(is_ok(answer_) ? &staged_writer::finish : &staged_writer::refuse);
  }
  void refuse() { done_(std::move(answer_)); }
  void finish() {
    roll_forward(host_, entry_.owner, entry_.collection, [self = shared_from_this()](result<write_outcome> last) {
      if (last) self->answer_->index = last->index;
      self->done_(last ? std::move(self->answer_) : std::move(last));
    });
  }

  const staging_host host_;
  log_entry entry_;  ///< after the rehearsal, the commit
  const bool grows_;
  const std::uint64_t attempt_;
  const write_answer done_;
  rehearsed_write plan_;
  std::string whole_;
  bool rehearsing_ = true, staged_all_ = false;
  std::size_t sent_ = 0, in_flight_ = 0;
  std::optional<result<write_outcome>> refusal_;
  result<write_outcome> answer_;
};

}  // namespace

void write_in_stages(staging_host host, log_entry entry, bool grows, std::uint64_t attempt, write_answer done) {
  std::make_shared<staged_writer>(std::move(host), std::move(entry), grows, attempt, std::move(done))->lock();
}

void roll_forward(staging_host host, const tenant_id& owner, collection_id collection, write_answer done) {
  std::make_shared<step_proposer>(std::move(host), owner, collection, std::move(done))->propose(1);
}

}  // namespace waggle
