#include "actors/archive/archive_uploader.hpp"

#include <thread>

#include "actors/protocol/account_board.hpp"
#include "base/log.hpp"
#include "storage/apply/account.hpp"
#include "storage/format_gate.hpp"

namespace waggle {

archive_uploader::archive_uploader(const archive_context& with, archive_ownership& ownership, stream_keys& keys)
    : with_(with),
      ownership_(ownership),
      checkpoints_(with, keys, sequences_),
      failures_(with.metrics.counter("waggle_archive_upload_failures_total",
                                     "Uploads to the archive that failed and are repeated")) {}

boost::asio::awaitable<void> archive_uploader::run() {
  // A new leader, a new timeline or a decision does not wait for the next round.
  constexpr std::chrono::milliseconds look_every(250);
  const auto has_decision = [this] {
    const auto control = streams_.find(control_stream);
    return with_.registry.decision_index() != hurried_decision_ && with_.leads(control_stream) &&
           (control == streams_.end() || !control->second.is_busy);
  };
  const auto is_new_leader = [this](const group_set::group& one) {
    const auto known = groups_.find(one.id);
    return with_.groups.leads(one) &&
           (known == groups_.end() || std::get<1>(known->second.swept_in) != with_.registry.timeline());
  };
  for (std::int64_t next_us = 0; !with_.tasks.cancelled();) {
    const auto now_us = with_.node.time.steady_us();
    const bool may_write = format_gate::allows(format_gate::release_0_4);
    if (may_write && (is_flushing_.exchange(false) || now_us >= next_us || has_decision() ||
                      std::ranges::any_of(with_.groups, is_new_leader))) {
      next_us = now_us + 1000 * with_.interval_ms;
      co_await round();
    }
    const auto is_urgent = [&] { return may_write && (is_flushing_ || has_decision()); };
    auto waiting = with_.tasks.wait(with_.registry.changed, is_urgent, look_every);
    co_await std::move(waiting);
  }
}

boost::asio::awaitable<void> archive_uploader::round() {
  hurried_decision_ = with_.registry.decision_index();
  note_changes();
  co_await follow_leadership();
  forget_idle();
  publish_age();
  auto found = ownership_.last();
  if (with_.leads(control_stream) && ownership_.is_due())
    found = co_await ownership_.tend();
  else if (has_work() || !ownership_.own_document())
    found = co_await ownership_.check();
  if (found.now != archive_ownership::state::own) co_return co_await shed_journals();
  // A restore would archive half of the control plane, and takes no tenant before it has all.
  if (with_.registry.restores_control()) co_return;
  co_await follow_leadership();
  // Each state is numbered above what earlier leaders have uploaded, whatever their clocks said.
  const auto led = groups_;
  for (const auto& one : led)
    if (!one.second.last_batch)
      if (const auto listed = co_await find_last_batch(one.first); !listed)
        co_return note_failure("log", listed.error());
  for (const auto& [stream, state] : streams_)
    if (!state.is_busy && with_.leads(stream) && is_checkpoint_due(stream, state))
      queue_checkpoint(stream, stream.is_control ? control_ : small_);
  start_checkpoints();
  for (auto& [id, group] : groups_)
    if (!std::exchange(group.is_busy, true)) with_.tasks.spawn(write_batches(id));
  if (!problem().empty()) co_await shed_journals();
}

// ---- what has changed -----------------------------------------------------------------------------------------------

void archive_uploader::note_change(const archive_stream& stream, std::int64_t since_us) {
  if (!with_.leads(stream)) return;
  auto& state = streams_[stream];
  if (state.changed_us == 0) state.changed_us = since_us;
  const auto group = with_.groups.home_of(stream.owner).id;
  if (state.first_batch == 0) state.group = group;
  // It has moved between two groups that this node leads, and its parts are in the batches of the other.
  state.wants_checkpoint = state.wants_checkpoint || state.group != group;
}

void archive_uploader::note_changes() {
  const auto since_us = std::exchange(noted_us_, with_.node.time.steady_us());
  for (const auto& owner : with_.node.accounts.take_changed()) note_change({owner}, since_us);
  const auto control = with_.registry.control_index();
  if (std::exchange(noted_control_, control) != control) note_change(control_stream, since_us);
}

void archive_uploader::ask_for_checkpoint(const archive_stream& stream) {
  note_change(stream, with_.node.time.steady_us());
  if (const auto found = streams_.find(stream); found != streams_.end()) found->second.wants_checkpoint = true;
}

boost::asio::awaitable<void> archive_uploader::follow_leadership() {
  for (const auto& one : with_.groups) {
    const auto known = groups_.find(one.id);
    if (!with_.groups.leads(one)) {
      if (known != groups_.end() && !known->second.is_busy) groups_.erase(known);
      continue;
    }
    const std::tuple now{one.status->term.load(), with_.registry.timeline(), with_.groups.homes_version().value_or(0)};
    if (known != groups_.end() && known->second.swept_in == now) continue;
    if (const auto swept = co_await sweep(one.id); !swept) {
      note_failure("tenants", swept.error());
      continue;
    }
    auto& group = groups_[one.id];
    group.swept_in = now;
    group.last_batch.reset();
  }
}

archive_reply<void> archive_uploader::sweep(group_id group) {
  auto find = [this, group]() -> result<std::vector<archive_stream>> {
    std::vector<archive_stream> all;
    if (group == group_id()) all.push_back(control_stream);
    const auto add = [&](const tenant_id& owner, const tenant_record&) {
      if (with_.groups.home_of(owner).id == group) all.push_back({owner});
      return true;
    };
    if (auto visited = visit_accounts(with_.node.kv, std::nullopt, add, true); !visited) return visited.error();
    std::erase_if(all, [this](const archive_stream& stream) {
      auto taken = with_.snapshot_of(stream);
      return with_.tasks.cancelled() || (taken && with_.is_current(taken->mark(), with_.name_of(stream)) &&
                                         taken->mark().value_or(archive_mark()).sequence != 0 &&
                                         taken->select_changes() && taken->journal_bytes() == 0);
    });
    return all;
  };
  const auto behind = co_await with_.run(std::move(find));
  if (!behind) co_return behind.error();
  for (const auto& stream : *behind) {
    note_change(stream, noted_us_);
    if (const auto found = streams_.find(stream); found != streams_.end()) found->second.is_inherited = true;
  }
  co_return result<void>();
}

void archive_uploader::forget_idle() {
  const auto idle_since_us = with_.node.time.steady_us() - 1000 * with_.checkpoint_interval_ms;
  const auto is_done = [&](const archive_stream& stream, tracked_stream& state) {
    if (state.is_busy) return false;
    if (with_.leads(stream)) return state.changed_us == 0 && state.first_batch == 0 && state.used_us < idle_since_us;
    // A tenant that has moved needs its parts in this group's batches until its new leader has a checkpoint.
    state.head.reset();
    state.changed_us = 0;
    state.is_inherited = state.wants_checkpoint = false;
    return state.first_batch == 0 || state.used_us < idle_since_us;
  };
  for (auto it = streams_.begin(); it != streams_.end();)
    it = is_done(it->first, it->second) ? streams_.erase(it) : std::next(it);
}

bool archive_uploader::is_checkpoint_due(const archive_stream& stream, const tracked_stream& state) const {
  constexpr std::uint64_t batched_bytes_max = 8U << 20;
  const auto batched_us = with_.node.time.steady_us() - state.first_batch_us;
  if (state.wants_checkpoint || state.is_inherited || state.batched_bytes > batched_bytes_max ||
      (state.first_batch != 0 && batched_us > 1000 * with_.checkpoint_interval_ms))
    return true;
  return state.changed_us != 0 &&
         (stream.is_control || !state.head || state.term != with_.groups.find(state.group)->status->term);
}

bool archive_uploader::has_work() const {
  const auto is_due = [this](const auto& one) {
    return one.second.changed_us != 0 || (with_.leads(one.first) && is_checkpoint_due(one.first, one.second));
  };
  const auto may_close = [this](const auto& group) {
    const auto is_batched = [&group](const auto& one) {
      return one.second.group == group.first && one.second.first_batch != 0;
    };
    return group.second.is_open && std::ranges::none_of(streams_, is_batched);
  };
  return std::ranges::any_of(streams_, is_due) || std::ranges::any_of(groups_, may_close);
}

bool archive_uploader::is_uploading(const archive_stream& stream) const {
  const auto found = streams_.find(stream);
  return (found != streams_.end() && found->second.is_busy) || checkpoints_.is_writing_base(stream);
}

// ---- checkpoints ----------------------------------------------------------------------------------------------------

void archive_uploader::queue_checkpoint(const archive_stream& stream, lane& in) {
  streams_[stream].is_busy = true;
  in.waiting.push_back(stream);
}

void archive_uploader::start_checkpoints() {
  for (auto* in : {&control_, &small_, &large_})
    for (; in->running < in->width && !in->waiting.empty() && !with_.tasks.cancelled(); in->waiting.pop_front()) {
      ++in->running;
      with_.tasks.spawn(checkpoint(in->waiting.front(), *in));
    }
}

boost::asio::awaitable<void> archive_uploader::checkpoint(archive_stream stream, lane& in) {
  auto& state = streams_[stream];
  const auto& home = with_.groups.home_of(stream.owner);
  const auto term = home.status->term.load();
  state.taken_us = std::exchange(state.changed_us, 0);
  checkpoint_writer::request asked{stream, std::exchange(state.head, std::nullopt), &in != &small_,
                                   state.wants_checkpoint};
  result<checkpoint_writer::outcome> done = failure(ec::no_quorum);
  // What has waited in a lane must not go into an archive that another cluster has taken since.
  if (with_.leads(stream) && ownership_.own_document()) done = co_await checkpoints_.write(std::move(asked));
  --in.running;
  const bool is_archived = done && !done->is_large;
  finish_upload(state, is_archived);
  if (is_archived) {
    state.head = std::move(done->head);
    state.group = home.id;
    state.term = term;
    state.first_batch = state.batched_bytes = 0;
    state.is_inherited = state.wants_checkpoint = false;
  } else if (done) {
    queue_checkpoint(stream, large_);
  } else {
    note_failure(with_.name_of(stream).text(), done.error());
  }
  start_checkpoints();
  if (stream.is_control) with_.registry.changed.notify();
  if (in.running == 0 || small_.running == 0) publish_age();
}

// ---- batches --------------------------------------------------------------------------------------------------------

archive_reply<void> archive_uploader::find_last_batch(group_id group) {
  std::string from_start;
  const auto page = co_await with_.list_page(batch_name::prefix(with_.registry.timeline(), group), from_start);
  if (!page) co_return page.error();
  const auto last = page->objects.empty() ? std::nullopt : batch_name::parse(page->objects.front().key);
  auto& own = groups_[group];
  own.last_batch = last ? last->sequence : 0;
  own.is_open = last && last->oldest != last->sequence;
  // The parts of that batch are numbered a little above it.
  constexpr std::uint64_t parts_max = 1'000'000;
  if (last) sequences_.next(last->sequence + parts_max);
  co_return result<void>();
}

batch_request archive_uploader::plan_batch(group_id group) {
  const auto& own = groups_[group];
  batch_request asked{group, own.last_batch.value_or(0), std::nullopt, {}};
  for (auto& [stream, state] : streams_) {
    if (state.group != group) continue;
    if (state.is_inherited || state.first_batch != 0) {
      const auto needed = state.is_inherited ? 0 : state.first_batch;
      asked.oldest = std::min(asked.oldest.value_or(needed), needed);
    }
    if (state.is_busy || state.changed_us == 0 || !state.head || is_checkpoint_due(stream, state)) continue;
    state.is_busy = true;
    state.taken_us = std::exchange(state.changed_us, 0);
    asked.heads.push_back(*state.head);
  }
  // The last batch lets the collector take those before it.
  asked.even_if_empty = own.is_open && !asked.oldest;
  return asked;
}

bool archive_uploader::note_batch(const batch_request& asked, const result<batch_outcome>& done) {
  using enum batch_outcome::fate;
  bool has_more = false;
  for (std::size_t i = 0; i < asked.heads.size(); ++i) {
    const auto& stream = asked.heads[i].name.stream;
    auto& state = streams_[stream];
    const auto fate = done ? done->streams[i].what : left_for_next;
    finish_upload(state, fate == archived || fate == unchanged);
    has_more = has_more || fate == left_for_next;
    if (fate == needs_checkpoint) queue_checkpoint(stream, small_);
    if (fate != archived) continue;
    state.head = done->streams[i].head;
    state.batched_bytes += done->streams[i].bytes;
    if (state.first_batch != 0) continue;
    state.first_batch = done->sequence;
    state.first_batch_us = state.used_us;
  }
  if (!done) note_failure("log", done.error());
  if (done && done->sequence != 0) {
    auto& own = groups_[asked.group];
    own.last_batch = done->sequence;
    own.is_open = asked.oldest || std::ranges::count(done->streams, archived, &batch_outcome::stream::what) != 0;
  }
  return done && has_more;
}

boost::asio::awaitable<void> archive_uploader::write_batches(group_id group) {
  for (bool has_more = true; has_more && !with_.tasks.cancelled();) {
    const auto asked = plan_batch(group);
    if (asked.heads.empty() && !asked.even_if_empty) break;
    const auto done = co_await write_batch(with_, sequences_, asked);
    has_more = note_batch(asked, done);
    start_checkpoints();
  }
  groups_[group].is_busy = false;
  publish_age();
}

// ---- outcomes -------------------------------------------------------------------------------------------------------

/// During an outage. A stream without its journal gets a base when the archive is back.
boost::asio::awaitable<void> archive_uploader::shed_journals() {
  static constexpr std::uint64_t kept_bytes_min = 64U << 20;
  const auto now_us = with_.node.time.steady_us();
  if (now_us - shed_us_ < 1000 * with_.checkpoint_interval_ms) co_return;
  shed_us_ = now_us;
  std::vector<archive_stream> waiting;
  for (const auto& [stream, state] : streams_)
    if (state.changed_us != 0 || state.taken_us != 0) waiting.push_back(stream);
  for (const auto& stream : waiting) {
    auto is_large = [this, stream] {
      auto taken = with_.snapshot_of(stream);
      return taken && taken->select_changes() &&
             taken->journal_bytes() > std::max(kept_bytes_min, taken->logical_bytes() / 10);
    };
    if (const auto large = co_await with_.run(std::move(is_large)); !large || !*large) continue;
    archive_step step{.what = archive_step::kind::end};
    if (const auto ended = co_await with_.enter(stream, std::move(step)); ended)
      log_event(log_level::warn, "archive", "a stream's journal is dropped; it is uploaded whole once that is possible",
                {{"stream", with_.name_of(stream).text()}});
  }
}

void archive_uploader::finish_upload(tracked_stream& state, bool succeeded) {
  const auto taken_us = std::exchange(state.taken_us, 0);
  if (!succeeded && taken_us != 0) state.changed_us = taken_us;
  state.used_us = with_.node.time.steady_us();
  state.is_busy = false;
}

void archive_uploader::note_failure(const std::string& what, const failure& why) {
  constexpr std::int64_t log_every_us = 10'000'000;
  if (why.code == ec::no_quorum || why.code == ec::shutting_down) return;
  failures_.add();
  const auto now_us = with_.node.time.steady_us();
  const std::lock_guard guard(lock_);
  problem_ = what + ": " + (why.log_text.empty() ? why.message : why.log_text);
  if (std::exchange(failed_us_, now_us) / log_every_us != now_us / log_every_us)
    log_event(log_level::error, "archive", "an upload failed, and is repeated", {{"why", problem_}});
}

void archive_uploader::publish_age() {
  std::int64_t oldest_us = 0;
  for (const auto& [stream, state] : streams_)
    for (const auto since_us : {state.changed_us, state.taken_us})
      if (since_us != 0 && (oldest_us == 0 || since_us < oldest_us)) oldest_us = since_us;
  std::uint64_t swept = 0;
  for (const auto& [id, group] : groups_) swept += std::get<0>(group.swept_in) + std::get<1>(group.swept_in);
  const bool has_inherited = std::ranges::any_of(streams_, [](const auto& one) { return one.second.is_inherited; });
  caught_up_in_ = has_inherited ? 0 : swept;
  archived_until_us_ = oldest_us == 0 ? noted_us_ : oldest_us;
  const std::lock_guard guard(lock_);
  if (oldest_us == 0 || oldest_us > failed_us_) problem_.clear();
}

bool archive_uploader::is_catching_up() const {
  std::uint64_t led = 0;
  for (const auto& one : with_.groups)
    if (with_.groups.leads(one)) led += one.status->term + with_.registry.timeline();
  return led != caught_up_in_;
}

double archive_uploader::age_seconds() const {
  const std::int64_t since_us = archived_until_us_;
  return since_us == 0 ? 0 : static_cast<double>(with_.node.time.steady_us() - since_us) / 1e6;
}

void archive_uploader::flush(wait_time patience) {
  constexpr std::chrono::milliseconds look_every(5);
  const auto began_us = with_.node.time.steady_us();
  is_flushing_ = true;
  with_.registry.changed.notify();
  while (archived_until_us_ < began_us && with_.node.time.steady_us() < began_us + patience.count())
    std::this_thread::sleep_for(look_every);
}

std::string archive_uploader::problem() const {
  const std::lock_guard guard(lock_);
  return problem_;
}

}  // namespace waggle
