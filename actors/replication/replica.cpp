#include "actors/replication/replica.hpp"

#include <algorithm>
#include <utility>

#include "actors/protocol/account_board.hpp"
#include "actors/protocol/peer_network.hpp"
#include "actors/replication/refusals.hpp"
#include "base/log.hpp"

namespace waggle {
namespace {
constexpr std::chrono::milliseconds reopen_pause{500};
constexpr std::int64_t leaderless_us_max = 5'000'000, contradicted_us = 60'000'000, damaged_us = 5'000'000;
}  // namespace

/// Read from disk where that may block.
struct replica::opened_state {
  result<void> status;
  std::unique_ptr<state_machine> machine;
  std::uint64_t exchanges = 0;  ///< that were asked for when it was begun
};

replica::replica(const group_services& node, group_id group, group_status& status, replica_world& world)
    : node_(node),
      group_(group),
      status_(status),
      world_(world),
      disk_(node.data_dir, node.time),
      transport_(node.peers, group),
      gathering_(node.group_commit_us > 0, limits::proposal_batch_entries_max) {}

/// Nobody is left to be told of what the core gives up.
replica::~replica() {
  in_log_.clear();
  core_.reset();
}

/// Whatever makes the core go on; what that led to is done here.
void replica::drive(function_ref<void()> step) {
  const bool was_writing = core_ && core_->writing();
  step();
  if (was_writing && core_ && !core_->writing()) gathering_.stored(node_.time.steady_us());
  pump();
}

void replica::notify_waiters() {
  const decltype(notified_role_) role{status_.elsewhere, status_.ready, status_.leads, status_.failed, status_.leader, status_.term};
  status_.notify(std::exchange(notified_role_, role) != role);
}

void replica::start() {
  open();
  tick_later();
}

// ---- opening and failing ------------------------------------------------------------------------------------------------

void replica::open() {
  if (stopping_) return;
  if (const auto early_us = not_before_us_ - node_.time.steady_us(); early_us > 0)
    return world_.after(std::chrono::microseconds(early_us), [this] { open(); });
  auto state = std::make_shared<opened_state>();
  state->exchanges = exchanges_;
  auto work = [&kv = node_.kv, group = group_, state, exchange = exchange_] {
    if (kv.failed()) state->status = kv.resume();
    if (state->status && exchange) state->status = exchange();
    if (!state->status) return;
    auto machine = state_machine::open(kv, group);
    if (machine)
      state->machine = std::move(*machine);
    else
      state->status = machine.error();
  };
  const auto unowned = [work = std::move(work)] {
    work();
    return replica_world::shares();
  };
  if (!world_.run(replica_world::job_kind::apply, unowned, [this, state] { opened(*state); })) retry_open();
}

void replica::retry_open() {
  world_.after(reopen_pause, [this] { open(); });
}

void replica::opened(opened_state& state) {
  if (state.exchanges != exchanges_) return open();
  if (!state.status) {
    not_opened(state.status.error());
    return;
  }
  machine_ = std::move(state.machine);
  ++generation_;
  begin_core();
  if (auto started = core_->start(); !started) {
    core_.reset();
    not_opened(started.error());
    return;
  }
  exchange_ = nullptr;
  moved_index_ = 0;
  note_moves();
  had_state_ = machine_->applied().value > 0 || core_->last_index() > 0;
  if (status_.failed && status_.applied >= status_.unapplied) log_event(log_level::info, "group", "the store recovered; writes are accepted again");
  status_.failed = false;
  status_.disk_full = disk_.full();
  pump();
}

rocks_raft_storage::executor replica::storage_executor() {
  return [this, generation = generation_](std::function<result<void>()> work, std::function<void(result<void>)> done) {
    auto outcome = std::make_shared<result<void>>();
    const auto finish = [this, generation, done = std::move(done), outcome] {
      drive([&] {
        if (generation == generation_) done(*outcome);
      });
    };
    auto write = [work = std::move(work), outcome, owners = std::exchange(logged_for_, {})] {
      *outcome = work();
      return owners;
    };
    auto queued = world_.run(replica_world::job_kind::log, std::move(write), finish);
    if (queued) return;
    // Refused work is answered like failed work, later: the core must not end inside its own call.
    *outcome = std::move(queued);
    world_.after({}, finish);
  };
}

void replica::begin_core() {
  auto durable = [&kv = node_.kv, group = group_](std::uint64_t upto) {
    return state_machine::make_durable(kv, group, log_index(upto));
  };
  storage_ = std::make_unique<rocks_raft_storage>(node_.kv, group_, storage_executor(), std::move(durable));
  auto options = options_of(node_, group_);
  options.without = world_.disabled_safeguard();
  core_ = std::make_unique<raft_core>(std::move(options), *storage_, transport_, node_.time);
  core_->set_apply([this](std::uint64_t index, std::string_view data) {
    if (index > status_.applied) to_apply_.push_back({log_index(index), std::string(data), !node_.peers && in_log_.contains(index)});
  });
  core_->set_lost([this](std::uint64_t first, std::uint64_t last, const failure& why) {
    for (auto i = first; i <= last; ++i)
      if (auto node = in_log_.extract(i); !node.empty()) {
        ++status_.fenced;
        node.mapped()(unconfirmed_write(why));
      }
  });
  core_->set_behind([this](std::uint64_t peer) {
    if (node_.peers) node_.peers->offer_state(peer, group_, core_->first_index());
  });
  show_applied(status_, *machine_);
  core_->set_applied(machine_->applied().value);
  // Unless shards are still being told of it.
  if (telling_ == 0) passed_on_.told(machine_->applied().value);
}

void replica::not_opened(const failure& why) {
  constexpr std::chrono::milliseconds soon{10};
  if (exchange_ && why.code == ec::not_ready) return world_.after(soon, [this] { open(); });
  if (!exchange_) node_.kv.note_damage(why);
  // Somebody still holds the failed store; that ends.
  const bool news = why.code != ec::not_ready && (!status_.failed || why.code != failed_by_.code);
  if (news) {
    failed_by_ = why;
    log_event(log_level::error, "group", "the store refuses writes; trying again until it recovers", {{"why", why.log_text}});
  }
  show_failed();
  retry_open();
}

void replica::show_failed() {
  status_.failed = true;
  status_.leads = false;
  status_.lease_until_us = 0;
  status_.leader = 0;
  status_.disk_full = failed_by_.code == ec::storage_full;
  notify_waiters();
}

/// Nothing is acked from here on until the log and the store are read again from disk: the same path as at boot. But when the
/// node stops, its pools take no more work, and nothing is wrong with the store.
void replica::fail(failure why) {
  if (!core_) return;
  stopping_ = why.code == ec::shutting_down;
  failed_by_ = why;
  // Others contradict what it has applied: nothing here gets better by itself.
  if (why.code == ec::conflict) not_before_us_ = node_.time.steady_us() + contradicted_us;
  if (!stopping_) {
    log_event(log_level::error, "group",
              why.code == ec::conflict ? "this node takes no part any more" : "a log write failed; no write is acknowledged until the store recovers",
              {{"why", why.log_text}});
    show_failed();
  }
  begin_anew(why);
}

void replica::begin_anew(const failure& why) {
  status_.ready = false;
  status_.fresh_us = 0;  // the store may have gone back
  notify_waiters();
  fresh_when_shown_.clear();
  ++generation_;
  core_.reset();
  storage_.reset();
  to_apply_.clear();
  for (auto& [index, answer] : std::exchange(in_log_, {})) answer(unconfirmed_write(why));
  for (auto& w : pending_.take_all()) w.answer(refused_write(why));
  parked_.take_overdue(INT64_MAX, [&why](const waiting_write& w) { w.answer(refused_write(why)); });
  for (auto& f : std::exchange(forgetting_, {})) f.answer(refused_write(why));
  watch_.end_all();
  if (!applying_) open();
}

void replica::exchange_state(std::function<result<void>()> how) {
  ++exchanges_;
  // Another that waits still goes first. Each is done once.
  if (exchange_)
    exchange_ = [before = std::move(exchange_), how = std::move(how)]() -> result<void> {
      auto done = before();
      return done ? how() : done;
    };
  else
    exchange_ = std::move(how);
  status_.dismissed = false;
  if (!core_) return;  // it is about to be opened
  status_.leads = false;
  status_.lease_until_us = 0;
  if (status_.leader == node_.place.member) status_.leader = 0;
  failed_by_ = failure(ec::not_ready);
  begin_anew(failed_by_);
}

// ---- proposing ----------------------------------------------------------------------------------------------------------

void replica::take(const propose& what, writer answer) {
  if (status_.failed || stopping_ || exchange_) return answer(refused_write(failed_by_));
  if (what.from_peer && core_ && !core_->is_leader()) {
    ++status_.fenced;
    return answer(refused_write(failure(ec::no_quorum)));
  }
  if (what.entry->size() > limits::log_entry_bytes_max) return answer(failure(ec::payload_too_large, "The write exceeds 256 MiB; send smaller batches"));
  status_.disk_full = disk_.full();
  if (what.grows && status_.disk_full) return answer(failure(ec::storage_full));
  const auto waiting = pending_.waiting(what.owner);
  if (waiting >= node_.write_queue_max || pending_.size() >= limits::write_queue_entries_all_max)
    return answer(refused_for_queue(waiting, node_.write_queue_max, node_.queue_retry_seconds));
  pending_.push(what.owner, {what, std::move(answer)}, what.entry->size());
  write_window_.arrived(what.owner, node_.time.steady_us());
  gathering_.arrived(pending_.size() + in_log_.size(), node_.time.steady_us());
  pump();
}

std::uint64_t replica::leader() const {
  const auto known = core_->leader_id();
  return known == 0 && status_.elsewhere ? status_.leader.load() : known;
}

/// While nobody leads, writes wait for a moment: most often somebody is being elected.
void replica::find_leader() {
  const bool led = node_.peers && leader() != 0;
  if (!led && node_.time.steady_us() - led_us_ < leaderless_us_max) return;
  for (auto& w : pending_.take_all())
    if (led)
      pass_on(w.what, std::move(w.answer));
    else
      w.answer(refused_write(failure(ec::no_quorum)));
}

/// The leader proposes it; the writer is answered when this node has applied it, too.
void replica::pass_on(const propose& what, writer answer) {
  auto settle = [this, back = world_.way_back(), answer = std::move(answer)](result<write_outcome> done) {
    back([this, answer, done = std::move(done)]() mutable {
      drive([&] {
        if (done && !status_.elsewhere)
          passed_on_.hold(answer, std::move(*done));
        else
          answer(std::move(done));
      });
    });
  };
  node_.peers->propose_at(leader(), group_, what, std::move(settle));
}

void replica::hear_news(const group_news& news) {
  if (!core_) return;
  elsewhere_.hear(news, *core_, node_.time.steady_us());
  pump();
}

result<bool> replica::hear(const peer_said& said) {
  if (!core_ && exchange_) return true;  // to say no would hold up what the others send to other groups
  if (!core_) return refused_write(failed_by_);
  drive([&] {
    for (const auto& message : *said.messages)
      if (core_->on_message(said.peer, message).has_error() && core_->running())
        log_event(log_level::warn, "group", "a peer sent a malformed message", {{"peer", said.peer}});
  });
  return true;
}

void replica::change(const change_member& wanted, told answer) {
  const auto done = [this, answer](const result<void>& outcome) {
    if (core_) show_members(status_, *core_);
    answer(outcome ? result<bool>(true) : result<bool>(outcome.error()));
  };
  const bool leads_away = wanted.what == change_member::act::lead;
  auto begin = [this, wanted, done, leads_away] {
    if (leads_away) status_.lease_until_us = 0;  // before the other can have heard
    auto begun = may_change(wanted);
    if (begun) begun = change_members(*core_, wanted, done);
    begun ? show_members(status_, *core_) : done(begun);
  };
  if (core_ && leads_away && leaves_) return done(failure(ec::conflict, "A leadership transfer is in progress; retry"));
  if (core_ && leads_away) leaves_ = begin;
  drive([&] {
    if (!core_ || !leads_away) begin();
  });
}

/// Starts what can be started: a log write if none is out, an apply if none is out.
void replica::pump() {
  if (!core_) return;
  if (core_->failed()) return fail(core_->why_failed());
  if (!core_->writing() && std::exchange(peer_waits_, false)) core_->beat();
  if (!core_->writing() && leaves_) std::exchange(leaves_, {})();
  if (!core_->writing() && !pending_.empty() && has_open_window() && enough_gathered()) append();
  status_.waiting = pending_.size();
  if (core_) start_apply();
  if (!core_) return;
  if (!core_->is_leader() && !pending_.empty()) find_leader();
  const bool all_shown = to_apply_.empty() && !applying_ && telling_ == 0;
  if (elsewhere_.is_so(*core_, node_.place.member)) {
    elsewhere_.show(status_, *core_, node_.time.steady_us());
    passed_on_.answer_all();
  } else {
    show_leadership(status_, *core_, node_.place.member, all_shown, had_state_);
  }
  notify_waiters();
  if (status_.leader != 0) led_us_ = node_.time.steady_us();
  if (dozes_ && !is_quiet()) tick_later();
}

void replica::update_windows() {
  write_window_.advance(node_.time.steady_us());
  write_window_.release([this](std::uint64_t index) { return index <= status_.applied || !in_log_.contains(index); });
}

bool replica::has_open_window() {
  update_windows();
  if (write_window_.has_pauses() && !std::exchange(awaits_pause_, true))
    world_.after(std::chrono::milliseconds(1), [this] {
      awaits_pause_ = false;
      pump();
    });
  return pending_.any_owner([this](const tenant_id& owner) { return write_window_.is_open(owner); });
}

bool replica::enough_gathered() {
  if (!core_->is_leader() || core_->handing_over()) return false;
  if (gathering_.enough(pending_.size())) return true;
  if (const auto window = gathering_.open())
    world_.after(std::chrono::microseconds(node_.group_commit_us), [this, number = *window] {
      gathering_.end(number);
      pump();
    });
  return false;
}

void replica::append() {
  gathering_.began(pending_.size() + in_log_.size(), node_.time.steady_us());
  std::vector<std::string> batch;
  std::vector<writer> writers;
  const auto admit = [this](const tenant_id& owner, std::size_t bytes) { return write_window_.admit(owner, bytes); };
  for (auto& w : pending_.take(limits::proposal_batch_entries_max, limits::proposal_batch_bytes_max, admit)) {
    peer_waits_ |= w.what.from_peer;
    logged_bytes_ += w.what.entry->size();
    logged_for_.emplace_back(w.what.owner, w.what.entry->size());
    batch.push_back(std::move(*w.what.entry));
    writers.push_back(std::move(w.answer));
  }
  ++status_.batches;
  status_.entries += batch.size();
  const auto first = core_->propose(std::move(batch));
  write_window_.logged(first ? *first : 0);
  for (std::size_t i = 0; i < writers.size(); ++i)
    if (first)
      in_log_.emplace(*first + i, std::move(writers[i]));
    else
      writers[i](refused_write(first.error()));
}

// ---- applying -----------------------------------------------------------------------------------------------------------

void replica::show(const show_state& wanted, told answer) {
  if (!core_) return answer(refused_write(failed_by_));
  watch_.add(wanted, std::move(answer));
  pump();
}

void replica::start_apply() {
  if (applying_) return;
  watch_.look(machine_->applied().value, to_apply_.empty() ? 0 : to_apply_.front().index.value, node_.kv);
  if (to_apply_.empty()) return;
  applying_ = true;
  applied_indexes_.clear();
  auto entries = std::make_shared<std::vector<committed_entry>>(std::exchange(to_apply_, {}));
  auto later = std::find_if(entries->begin(), entries->end(), [last = watch_.stop_at()](const auto& e) { return e.index.value > last; });
  later = std::min(later, entries->begin() + static_cast<std::ptrdiff_t>(machine_->one_batch(*entries)));
  later = std::find_if(entries->begin(), later, [&](const auto& e) { return write_window_.separates(entries->front().bytes.size(), e.bytes.size()); });
  to_apply_.assign(std::make_move_iterator(later), std::make_move_iterator(entries->end()));
  entries->erase(later, entries->end());
  for (const auto& e : *entries) applied_indexes_.push_back(e.index);
  auto outcome = std::make_shared<result<applied_batch>>();
  auto work = [&world = world_, machine = machine_.get(), entries, outcome] {
    *outcome = machine->apply(*entries);
    if (*outcome) world.link_files(**outcome);
    return *outcome ? (*outcome)->work : replica_world::shares();
  };
  auto then = [this, entries, outcome, began_us = node_.time.steady_us()] {
    if (const auto now_us = node_.time.steady_us(); *outcome)
      for (const auto& owner : (*outcome)->bulk_owners) write_window_.pause(owner, now_us - began_us, now_us);
    // Those that it has left come next; after a failure they come from the log again.
    if (*outcome && core_)
      to_apply_.insert(to_apply_.begin(), std::make_move_iterator(entries->begin() + std::ssize((*outcome)->outcomes)), std::make_move_iterator(entries->end()));
    if (*outcome && core_) park_refused(**outcome, *entries);
    applied(*outcome);
  };
  if (auto queued = world_.run(replica_world::job_kind::apply, std::move(work), std::move(then)); !queued) {
    applying_ = false;
    fail(queued.error());
  }
}

void replica::applied(result<applied_batch>& batch) {
  applying_ = false;
  const bool failed_meanwhile = !core_;
  if (batch) {
    // Also when the core has failed meanwhile: the store has it, and nobody applies it again.
    node_.take_records(batch->records);
    if (!batch->catalog.empty()) node_.take_catalog(batch->catalog);
    // Before reads may begin: a graph in memory is checked against its tenant's account.
    for (const auto& change : batch->accounts) node_.accounts.put(change.owner, change.account);
    show_applied(status_, *machine_);
    for (std::size_t i = 0; i < billed_counters.size(); ++i) status_.used[i] += batch->counted.*billed_counters[i].value;
    if (core_) core_->set_applied(machine_->applied().value);
    if (batch->may_differ && node_.peers) {
      failure doubt(ec::corrupt_data);
      doubt.log_text = "the restore of a snapshot depended on lost vectors";
      node_.kv.note_damage(doubt);
    }
    if (core_ && (!batch->records.empty() || machine_->last_refused().value > moved_index_)) {
      note_moves();
      peer_waits_ = true;  // their writer waits until all nodes show them
    }
    update_windows();
    tell_and_answer(std::move(*batch));
  }
  if (failed_meanwhile) return open();
  if (batch) return pump();
  log_event(log_level::error, "group", "applying failed", {{"why", batch.error().log_text}});
  node_.kv.note_damage(batch.error());
  if (batch.error().code == ec::corrupt_data) not_before_us_ = node_.time.steady_us() + damaged_us;
  // After a failed write the store recovers by itself, and reads go on meanwhile.
  if (!node_.kv.failed() && batch.error().code != ec::not_ready && batch.error().code != ec::storage_full) status_.unapplied = status_.applied + 1;
  fail(batch.error());
}

/// The writers are answered when every live shard and catalog has taken its part.
void replica::tell_and_answer(applied_batch batch) {
  const auto upto = machine_->applied().value;
  passed_on_.telling(upto);
  std::vector<std::pair<writer, write_outcome>> answers;
  for (std::size_t i = 0; i < batch.outcomes.size(); ++i) {
    auto node = in_log_.extract(applied_indexes_[i].value);
    if (node.empty()) continue;
    if (batch.outcomes[i].code == ec::not_ready) ++status_.fenced;
    // What a repeated write did, an earlier batch has told, and not every shard may show it yet.
    if (batch.outcomes[i].repeated)
      passed_on_.hold(std::move(node.mapped()), std::move(batch.outcomes[i]));
    else
      answers.emplace_back(std::move(node.mapped()), std::move(batch.outcomes[i]));
  }
  ++telling_;
  // Under load there is always some more on its way.
  if (core_ && to_apply_.empty()) fresh_when_shown_[upto] = core_->caught_up_us();
  world_.tell(batch, [this, upto, answers = std::move(answers)]() mutable {
    --telling_;
    gathering_.answered(answers.size(), node_.time.steady_us());
    passed_on_.told(upto);
    for (auto it = fresh_when_shown_.begin(); it != fresh_when_shown_.end() && it->first <= passed_on_.shown();
         it = fresh_when_shown_.erase(it))
      status_.fresh_us = std::max(status_.fresh_us.load(), it->second);
    for (auto& [answer, outcome] : answers) answer(std::move(outcome));
    telling_ == 0 ? pump() : notify_waiters();
  });
}

}  // namespace waggle
