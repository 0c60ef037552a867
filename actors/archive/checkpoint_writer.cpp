#include "actors/archive/checkpoint_writer.hpp"

#include "base/log.hpp"

namespace waggle {
namespace {
constexpr std::size_t checkpoint_chunk_bytes = 4U << 20;
/// The keys of about a chunk of points.
constexpr std::uint64_t large_journal_bytes = 128U << 10;
}  // namespace

std::uint64_t state_sequence::next(std::uint64_t above) {
  const std::lock_guard guard(lock_);
  return last_ = std::max({last_ + 1, above + 1, 1000 * static_cast<std::uint64_t>(time_.unix_ms())});
}

bool needs_base(const archive_mark& mark, std::uint64_t logical_bytes, std::int64_t now_ms) {
  constexpr std::int64_t age_ms_max = std::int64_t{30} * 86'400'000;
  constexpr std::uint64_t slack_bytes = 16U << 10, chain_min = 2000, bytes_per_request = 128U << 10;
  const auto& base = mark.base;
  const auto stored = base.bytes + mark.increments.bytes - base.replaces.bytes;
  const auto checkpoints = mark.increments.checkpoints - base.replaces.checkpoints;
  // An import adds to both sides, so its points are uploaded once.
  const auto needed = base.bytes + logical_bytes - std::min(base.billed_bytes, base.bytes + logical_bytes);
  const bool is_old = now_ms - static_cast<std::int64_t>(base.sequence / 1000) > age_ms_max;
  return stored > needed + needed / 3 + slack_bytes || checkpoints > std::max(chain_min, stored / bytes_per_request) ||
         (is_old && checkpoints != 0);
}

archive_reply<void> checkpoint_writer::begin(stream_name name) {
  archive_step step{.what = archive_step::kind::begin, .mark = {with_.registry.timeline(), name.generation}};
  co_return co_await with_.enter(name.stream, std::move(step));
}

archive_reply<std::optional<stream_snapshot>> checkpoint_writer::select(stream_name name) {
  for (bool has_begun = false;; has_begun = true) {
    auto read = [this, name]() -> result<stream_snapshot> {
      auto taken = with_.snapshot_of(name.stream);
      if (!taken || !with_.is_current(taken->mark(), name)) return taken;
      if (auto selected = taken->select_changes(); !selected) return selected.error();
      return taken;
    };
    auto taken = co_await with_.run(std::move(read));
    if (!taken) co_return taken.error();
    if (with_.is_current(taken->mark(), name)) co_return std::move(*taken);
    // An erased tenant keeps only numbers, until it comes back.
    const auto& account = taken->account();
    if (!name.stream.is_control && (!account || (name.generation != 0 && !account->now.has_data())))
      co_return std::nullopt;
    if (has_begun) co_return failure(ec::not_ready, "The stream's mark has changed");
    if (const auto begun = co_await begin(name); !begun) co_return begun.error();
  }
}

archive_reply<secret_key> checkpoint_writer::obtain_key(stream_name name, bool has_checkpoints) {
  const auto found = co_await keys_.find(name);
  if (found && *found) co_return **found;
  if (!found && found.error().code != ec::backup_corrupt) co_return found.error();
  // The chain is noise without its key. It ends before another key takes that name.
  if (has_checkpoints)
    if (const auto begun = co_await begin(name); !begun) co_return begun.error();
  if (!found)
    if (const auto destroyed = co_await keys_.destroy(name); !destroyed) co_return destroyed.error();
  co_return co_await keys_.create(name);
}

archive_reply<checkpoint_writer::outcome> checkpoint_writer::write(request asked) {
  const auto name = with_.name_of(asked.stream);
  auto& head = asked.head;
  if (head && head->name != name) head.reset();
  while (true) {
    if (with_.is_erased(name) || (!name.stream.is_control && with_.registry.pending(name.stream.owner)))
      co_return outcome();
    auto selected = co_await select(name);
    if (!selected) co_return selected.error();
    if (!*selected) co_return outcome();
    auto& changes = **selected;
    const auto mark = changes.mark().value_or(archive_mark());
    if (mark.sequence != 0 && changes.journal_bytes() == 0 && !asked.even_if_unchanged) co_return outcome();
    const bool is_large = mark.sequence == 0 ? changes.logical_bytes() > checkpoint_chunk_bytes
                                             : changes.journal_bytes() > large_journal_bytes;
    if (is_large && !asked.may_be_large) co_return outcome{.is_large = true};
    if (head && head->timeline == mark.timeline && head->checkpoint == mark.sequence)
      co_return co_await write_selected(changes, *head);
    // No snapshot of the store waits for the bucket here.
    selected->reset();
    const auto key = co_await obtain_key(name, mark.sequence != 0);
    if (!key) co_return key.error();
    head = {name, *key, mark.timeline, mark.sequence};
  }
}

archive_reply<std::uint64_t> checkpoint_writer::upload(stream_snapshot& from, const stream_head& head,
                                                       archived_state state) {
  std::uint64_t bytes = 0;
  for (chunk_name name{head.name, state, 0, false}; !name.is_last; ++name.number) {
    auto read = [&from, &head, &name]() -> result<std::string> {
      const auto changes = from.next_chunk(checkpoint_chunk_bytes);
      if (!changes) return changes.error();
      name.is_last = from.done();
      return seal_object(head.key, name.text(), *changes);
    };
    auto sealed = co_await with_.run(std::move(read));
    if (!sealed) co_return sealed.error();
    if (with_.tasks.cancelled() || with_.is_erased(head.name)) co_return failure(ec::shutting_down);
    bytes += sealed->size();
    if (const auto sent = co_await with_.put(name.text(), std::move(*sealed)); !sent) co_return sent.error();
  }
  co_return bytes;
}

archive_reply<checkpoint_writer::outcome> checkpoint_writer::write_selected(stream_snapshot& changes,
                                                                            stream_head head) {
  const auto stream = head.name.stream;
  auto mark = changes.mark().value_or(archive_mark());
  const auto& home = *with_.groups.find(changes.group());
  if (!with_.still_leads(home)) co_return failure(ec::no_quorum);
  const auto logical = changes.logical_bytes();
  const bool wants_base = mark.sequence != 0 && needs_base(mark, logical, changes.time_ms());
  const bool is_base = mark.sequence == 0 || (wants_base && !stream.is_control && logical <= checkpoint_chunk_bytes);
  std::optional<stream_snapshot> whole;
  if (wants_base && !is_base && !is_writing_base(stream)) whole.emplace(changes).select_all();
  if (is_base) changes.select_all();
  const archived_state state{mark.timeline, sequences_.next(std::max(mark.sequence, head.sequence)),
                             is_base ? 0 : mark.sequence, changes.time_ms()};
  const auto bytes = co_await upload(changes, head, state);
  if (!bytes) co_return bytes.error();
  mark.group = home.id;
  mark.index = changes.index();
  mark.sequence = state.sequence;
  if (is_base)
    mark.base = {state.sequence, mark.increments, *bytes, logical};
  else
    mark.increments = {mark.increments.bytes + *bytes, mark.increments.checkpoints + 1};
  archive_step step{.what = archive_step::kind::advance, .mark = mark};
  if (const auto moved = co_await with_.enter(stream, std::move(step)); !moved) co_return moved.error();
  head.checkpoint = head.sequence = state.sequence;
  head.index.reset();
  // Later checkpoints name this state as their parent, and a restore then takes its base instead of its chain.
  if (whole)
    if (auto turn = base_turns_.try_acquire()) {
      bases_.insert(stream);
      with_.tasks.spawn(write_base(std::move(*whole), head, state, mark, std::move(turn)));
    }
  outcome done{std::move(head)};
  co_return done;
}

boost::asio::awaitable<void> checkpoint_writer::write_base(stream_snapshot whole, stream_head head,
                                                           archived_state state, archive_mark mark,
                                                           async_semaphore::permit turn) {
  const std::shared_ptr<void> ends(turn.get(), [this, &head](void*) { bases_.erase(head.name.stream); });
  state.parent = 0;
  const auto bytes = co_await upload(whole, head, state);
  if (bytes) {
    mark.base = {state.sequence, mark.increments, *bytes, whole.logical_bytes()};
    archive_step step{.what = archive_step::kind::advance, .mark = mark};
    static_cast<void>(co_await with_.enter(head.name.stream, std::move(step)));
  } else if (bytes.error().code != ec::shutting_down) {
    log_event(log_level::warn, "archive", "a base was not uploaded; its chain of checkpoints stays",
              {{"stream", head.name.text()}, {"why", bytes.error().log_text}});
  }
}

}  // namespace waggle
