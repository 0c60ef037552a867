// The read-modify-write loop behind conditional writes, payload edits and the deletion of vectors by filter.
#include <algorithm>
#include <numeric>
#include <set>

#include "actors/operations/conflict_backoff.hpp"
#include "actors/operations/queries.hpp"
#include "actors/operations/rewrite_steps.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/apply/write_outcome.hpp"

namespace waggle::ops {
namespace {

result<rewrite_piece> plan_piece(const write_run& run, const collection_reader& reader, const point_rewrite& rewrite,
                                 const pending_rewrites& pending, std::size_t from, bool must_exist, holding most) {
  auto ids = std::span(pending.ids).subspan(from);
  ids = ids.first(std::min<std::size_t>(most.points, ids.size()));
  rewrite_piece next{{}, {}, from};
  std::size_t bytes = 0;
  const auto take = [&](const std::string& id, std::optional<point_record>& old) -> result<bool> {
    const auto at = next.end++;
    if (!old && must_exist) return run.missing_point(id);
    auto planned = rewrite.plan(pending.places[at], id, old ? &old->data : nullptr);
    if (!planned) return planned.error();
    if (!*planned) return true;
    auto& op = **planned;
    op.id = id;
    op.if_version = old ? old->seq.value : 0;
    bytes += op.payload ? op.payload->size() : 0;
    next.ops.emplace_back(std::move(op));
    next.sources.push_back(at);
    return bytes < most.bytes;
  };
  if (auto read = reader.get_each(ids, take); !read) return read.error();
  return next;
}

/// Points that somebody else has changed meanwhile go to `again`.
result<void> collect_conflicts(const write_outcome& done, const rewrite_piece& written, pending_rewrites& pending,
                               pending_rewrites& again) {
  for (std::size_t i = 0; i < written.sources.size() && i < done.items.size(); ++i) {
    const auto code = done.items[i].code;
    if (code == ec::ok || code == ec::vector_not_found) continue;
    if (code != ec::precondition_failed) return failure(code);
    again.ids.push_back(std::move(pending.ids[written.sources[i]]));
    again.places.push_back(pending.places[written.sources[i]]);
  }
  return {};
}

/// A write with a request id pays in an entry of its own instead, which a retry cannot repeat.
void meter_piece(write_run& run, const rewrite_piece& piece, const pending_rewrites& pending) {
  if (!run.c.scope.request_key().empty()) return;
  for (std::size_t row = 0; row < piece.sources.size(); ++row)
    run.meter_documents(pending.places[piece.sources[row]], row);
}

/// `piece` was planned from `from` on. What its condition has skipped is not billed.
void waive_skipped(write_run& run, const rewrite_piece& piece, const pending_rewrites& pending, std::size_t from) {
  for (auto at = from; at < piece.end; ++at)
    if (const auto place = pending.places[at];
        place < run.document_bytes.size() && !std::ranges::binary_search(piece.sources, at))
      run.document_bytes[place] = 0;
}

rewrite_steps steps_of(write_run& run, const point_rewrite& rewrite) {
  return {run, rewrite.of_payloads && !run.request.target.matching, rewrite.of_payloads};
}

/// Payload edits that no single write can hold, as a write by filter (ADR 0069).
class payload_staging {
 public:
  /// `step`: under which the commit is remembered.
  payload_staging(write_run& run, const point_rewrite& rewrite, reader_ptr reader, bool must_exist, std::string step)
      : run_(run), rewrite_(rewrite), reader_(std::move(reader)), must_exist_(must_exist), step_(std::move(step)) {}

  /// Stages `ids`, and then all of `matches`, if there are any. Returns the points that an earlier attempt has left.
  reply<std::vector<std::string>> write(std::vector<std::string> ids, match_queue* matches) {
    auto done = co_await send(filter_write_op::action::lock);
    if (done) done = co_await stage(std::move(ids));
    for (const match_queue::row_check unchecked; done && matches != nullptr && !matches->empty();) {
      delete_points_op next;
      matches->take(next, true);
      done = co_await stage(std::move(next.ids));
      if (done) done = co_await fill_matches(run_.c, *matches, unchecked);
    }
    if (done) done = co_await stage_conflicts();
    if (done && round_ > 0) done = co_await send(filter_write_op::action::commit);
    if (!done || !is_committed_) static_cast<void>(co_await abort_staging(run_, attempt_));
    if (!done) co_return done.error();
    co_return std::move(again_.ids);
  }

 private:
  reply<void> send(filter_write_op::action what) {
    const bool commits = what == filter_write_op::action::commit;
    const auto kind = commits ? entry_kind::matches : entry_kind::unkeyed;
    auto writing = run_.commit_one(filter_write_op{what, attempt_, round_}, kind, step_);
    const auto done = co_await std::move(writing);
    if (!done) co_return done.error();
    if (auto refused = first_refusal(*done)) co_return *refused;
    is_committed_ = commits && (run_.c.scope.request_key().empty() || is_commit_of(attempt_, *done));
    for (std::size_t i = 0; i < done->ids.size() && i < done->items.size(); ++i)
      if (done->items[i].code == ec::precondition_failed) again_.ids.push_back(done->ids[i]);
    co_return result<void>();
  }

  /// They were changed before their shard was locked.
  reply<void> stage_conflicts() {
    conflict_backoff retries(run_.c.scope);
    for (must_exist_ = false; !again_.ids.empty();) {
      if (const auto waited = co_await retries.wait(); !waited) co_return waited;
      auto reopened = co_await run_.c.db.open(run_.c.scope, run_.name, false);
      if (!reopened) co_return reopened.error();
      reader_ = std::move(*reopened);
      auto staging = stage(std::exchange(again_, {}).ids);
      if (const auto staged = co_await std::move(staging); !staged) co_return staged;
    }
    co_return result<void>();
  }

  reply<void> stage(std::vector<std::string> ids) {
    auto& c = run_.c;
    const holding most = c.db.bounds_entries() ? holding{bounded_step_size.points, bounded_step_size.bytes}
                                               : holding{2048, std::uint64_t{2} << 20};
    pending_rewrites pending{std::move(ids), {}};
    pending.places.resize(pending.ids.size());
    for (std::size_t from = 0; from < pending.ids.size();) {
      if (c.scope.deadline_ms() == 0) co_return failure(ec::deadline_exceeded);
      auto planning = c.db.read_disk(
          c.scope, [&] { return plan_piece(run_, *reader_, rewrite_, pending, from, must_exist_, most); });
      auto next = co_await std::move(planning);
      if (!next) co_return next.error();
      from = next->end;
      filter_write_op op{filter_write_op::action::stage_payloads, attempt_, round_++};
      for (auto& one : next->ops) {
        auto& update = std::get<update_point_op>(one);
        op.ids.push_back(std::move(update.id));
        op.only_versions.emplace_back(update.if_version.value_or(0));
        op.payloads.push_back(std::move(update.payload).value_or(""));
      }
      auto writing = run_.commit_one(std::move(op), entry_kind::unkeyed);
      const auto done = co_await std::move(writing);
      if (!done) co_return done.error();
      if (auto fine = collect_conflicts(*done, *next, pending, again_); !fine) co_return fine;
    }
    co_return result<void>();
  }

  write_run& run_;
  const point_rewrite& rewrite_;
  reader_ptr reader_;
  bool must_exist_;
  const std::string step_;
  const std::uint64_t attempt_ = new_staging_attempt();
  std::uint64_t round_ = 0;
  bool is_committed_ = false;  ///< by this attempt, in all shards
  pending_rewrites again_;
};

/// False if the piece must be planned again.
reply<bool> write_piece(write_run& run, const point_rewrite& rewrite, rewrite_steps& steps, rewrite_piece& piece,
                        pending_rewrites& pending, pending_rewrites& again) {
  if (piece.ops.empty() && !steps.logs_empty_piece()) co_return true;
  if (const auto paid = co_await run.pay_for_documents(piece.ops); !paid) co_return paid.error();
  meter_piece(run, piece, pending);
  const auto done = co_await steps.commit(piece, pending);
  if (!done) co_return done.error();
  if (!*done) co_return false;
  if (auto refused = first_refusal(**done); refused && !rewrite.of_payloads) co_return *refused;
  if (auto fine = collect_conflicts(**done, piece, pending, again); !fine) co_return fine.error();
  co_return true;
}

reply<void> rewrite_some(write_run& run, std::vector<std::string> ids, const point_rewrite& rewrite,
                         rewrite_steps& steps) {
  auto& c = run.c;
  pending_rewrites pending, again;
  pending.places.resize(ids.size());
  std::iota(pending.places.begin(), pending.places.end(), std::size_t{0});
  pending.ids = std::move(ids);
  auto reader = run.reader;
  conflict_backoff retries(c.scope);
  constexpr std::uint64_t piece_bytes_max = 32U << 20;
  const holding most{UINT64_MAX, piece_bytes_max};
  for (int tries = 0; !pending.ids.empty(); ++tries) {
    if (tries > 0)
      if (const auto waited = co_await retries.wait(); !waited) co_return waited;
    // A cutover may have moved the points to other shards.
    if (tries > 0 || !rewrite.of_payloads) {
      auto reopened = co_await c.db.open(c.scope, run.name, false);
      if (!reopened) co_return reopened.error();
      reader = std::move(*reopened);
    }
    const bool must_exist = rewrite.must_exist && tries == 0;
    steps.remove_written(pending, 0);
    for (std::size_t from = 0; from < pending.ids.size(); steps.remove_written(pending, from)) {
      if (c.scope.deadline_ms() == 0) co_return failure(ec::deadline_exceeded);
      auto planning =
          c.db.read_disk(c.scope, [&] { return plan_piece(run, *reader, rewrite, pending, from, must_exist, most); });
      auto next = co_await std::move(planning);
      if (!next) co_return next.error();
      if (next->end < pending.ids.size()) steps.include_all_shards();
      if (rewrite.of_payloads && next->end < pending.ids.size()) {
        const std::set<std::string> distinct(pending.ids.begin(), pending.ids.end());
        payload_staging staging(run, rewrite, reader, must_exist, steps.next_name());
        auto writing = staging.write(std::vector(distinct.begin(), distinct.end()), nullptr);
        auto left = co_await std::move(writing);
        if (!left) co_return left.error();
        again.ids = std::move(*left);
        again.places.resize(again.ids.size());
        break;
      }
      waive_skipped(run, *next, pending, from);
      const auto settled = co_await write_piece(run, rewrite, steps, *next, pending, again);
      if (!settled) co_return settled.error();
      if (*settled) from = next->end;
    }
    pending = std::exchange(again, {});
  }
  co_return result<void>();
}

}  // namespace

bool meets(const write_condition& condition, const std::string& id, const point* stored) {
  if (stored == nullptr) return condition.inserts;
  return condition.updates && (condition.accept.matches_all() ||
                               condition.accept.matches(id, stored->payload, false, point_vectors(*stored)));
}

reply<void> rewrite_points(write_run& run, std::vector<std::string> ids, const point_rewrite& rewrite) {
  auto steps = steps_of(run, rewrite);
  co_return co_await rewrite_some(run, std::move(ids), rewrite, steps);
}

reply<void> rewrite_matches(write_run& run, const point_rewrite& rewrite) {
  open_collection in;
  in.reader = run.reader;
  in.name = run.name;
  if (const auto whole = co_await wait_for_rewrite(run.c, in); !whole) co_return whole;
  const match_queue::row_check unchecked;
  auto matches = co_await select_matches(run, unchecked, 0);
  if (!matches) co_return matches.error();
  auto steps = steps_of(run, rewrite);
  if (rewrite.of_payloads && !(matches->has_read_all() && matches->fits_single_entry())) {
    payload_staging staging(run, rewrite, run.reader, false, steps.next_name());
    auto writing = staging.write({}, &*matches);
    auto left = co_await std::move(writing);
    if (!left) co_return left.error();
    co_return co_await rewrite_some(run, std::move(*left), rewrite, steps);
  }
  while (!matches->empty()) {
    delete_points_op next;
    matches->take(next, rewrite.of_payloads);
    if (!matches->empty() || !matches->has_read_all()) steps.include_all_shards();
    if (const auto done = co_await rewrite_some(run, std::move(next.ids), rewrite, steps); !done) co_return done;
    if (const auto filled = co_await fill_matches(run.c, *matches, unchecked); !filled) co_return filled;
  }
  co_return result<void>();
}

}  // namespace waggle::ops
