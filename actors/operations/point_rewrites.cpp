// The read-modify-write loop behind conditional writes, payload edits and the deletion of vectors by filter.
#include <algorithm>
#include <map>
#include <numeric>
#include <set>

#include "actors/operations/conflict_backoff.hpp"
#include "actors/operations/queries.hpp"
#include "actors/operations/write_run.hpp"
#include "base/uuid.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/format_gate.hpp"

namespace waggle::ops {
namespace {

/// Of the entry that makes all changes of a request with an id. A retry that finds it writes nothing again.
constexpr std::string_view whole_step = "rewrite";

/// The ids that are still to be written, and the places at which the caller gave them.
struct pending_rewrites {
  std::vector<std::string> ids;
  std::vector<std::size_t> places;
};

/// One log entry.
struct rewrite_piece {
  std::vector<operation> ops;
  std::vector<std::size_t> sources;  ///< of each operation, among the pending ids
  std::size_t end = 0;               ///< of the ids that were read
};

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

/// The outcome of `entry_kind::matches` is in the order of the shards, and may be that of an earlier attempt.
void align_with_piece(write_outcome& done, const rewrite_piece& written, const pending_rewrites& pending) {
  std::multimap<std::string_view, item_outcome> by_id;
  for (std::size_t i = 0; i < done.ids.size() && i < done.items.size(); ++i) by_id.emplace(done.ids[i], done.items[i]);
  done.items.assign(written.sources.size(), item_outcome{});
  for (std::size_t i = 0; i < written.sources.size(); ++i)
    if (const auto [first, end] = by_id.equal_range(pending.ids[written.sources[i]]); first != end)
      done.items[i] = by_id.extract(first).mapped();
}

/// A write with a request id pays in an entry of its own instead, which a retry cannot repeat.
void meter_piece(write_run& run, const rewrite_piece& piece, const pending_rewrites& pending) {
  if (!run.c.scope.request_key().empty()) return;
  for (std::size_t row = 0; row < piece.sources.size(); ++row)
    run.meter_documents(pending.places[piece.sources[row]], row);
}

void mark_piece_paid(write_run& run, const rewrite_piece& piece, const pending_rewrites& pending,
                     const write_outcome& done) {
  if (!run.c.scope.request_key().empty()) return;
  for (std::size_t row = 0; row < piece.sources.size() && row < done.items.size(); ++row) {
    const auto place = pending.places[piece.sources[row]];
    if (done.items[row].code == ec::ok && place < run.document_bytes.size()) run.document_bytes[place] = 0;
  }
}

bool can_stage_payloads(const write_run& run, const point_rewrite& rewrite) {
  return rewrite.of_payloads && run.c.db.all_speak(format_gate::release_0_3);
}

/// Payload edits that no single write can hold, as a write by filter (ADR 0069).
class payload_staging {
 public:
  /// `step`: under which the commit is remembered.
  payload_staging(write_run& run, const point_rewrite& rewrite, std::string step)
      : run_(run), rewrite_(rewrite), step_(std::move(step)) {}

  /// Stages `ids`, and then all of `matches`, if there are any. Returns the points that were changed meanwhile.
  reply<std::vector<std::string>> write(std::vector<std::string> ids, match_queue* matches) {
    auto done = co_await send(filter_write_op::action::lock);
    if (done) done = co_await stage(std::move(ids));
    for (const match_queue::row_check unchecked; done && matches != nullptr && !matches->empty();) {
      delete_points_op next;
      matches->take(next, true);
      done = co_await stage(std::move(next.ids));
      if (done) done = co_await fill_matches(run_.c, *matches, unchecked);
    }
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
          c.scope, [&] { return plan_piece(run_, *run_.reader, rewrite_, pending, from, rewrite_.must_exist, most); });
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
  const std::string step_;
  const std::uint64_t attempt_ = new_staging_attempt();
  std::uint64_t round_ = 0;
  bool is_committed_ = false;  ///< by this attempt, in all shards
  pending_rewrites again_;
};

/// `are_all`: the request changes no other points.
reply<void> rewrite_some(write_run& run, std::vector<std::string> ids, const point_rewrite& rewrite, bool are_all) {
  auto& c = run.c;
  pending_rewrites pending, again;
  pending.places.resize(ids.size());
  std::iota(pending.places.begin(), pending.places.end(), std::size_t{0});
  pending.ids = std::move(ids);
  auto reader = run.reader;
  conflict_backoff retries(c.scope);
  // Steps are remembered by their number, so the pieces of the previous release stay until the upgrade is finalized.
  constexpr std::uint64_t piece_bytes_max = 32U << 20, released_piece_points = 500;
  const bool stages = can_stage_payloads(run, rewrite);
  const holding most{rewrite.of_payloads && !stages ? released_piece_points : UINT64_MAX, piece_bytes_max};
  for (int tries = 0, entries = 0; !pending.ids.empty(); ++tries) {
    if (tries > 0)
      if (const auto waited = co_await retries.wait(); !waited) co_return waited;
    // A cutover may have moved the points to other shards.
    if (tries > 0 || !rewrite.of_payloads) {
      auto reopened = co_await c.db.open(c.scope, run.name, false);
      if (!reopened) co_return reopened.error();
      reader = std::move(*reopened);
    }
    const bool must_exist = rewrite.must_exist && tries == 0;
    for (std::size_t from = 0; from < pending.ids.size();) {
      if (c.scope.deadline_ms() == 0) co_return failure(ec::deadline_exceeded);
      auto planning =
          c.db.read_disk(c.scope, [&] { return plan_piece(run, *reader, rewrite, pending, from, must_exist, most); });
      auto next = co_await std::move(planning);
      if (!next) co_return next.error();
      const bool is_whole = std::exchange(are_all, false) && (stages || next->end == pending.ids.size());
      const bool numbered = rewrite.kind == entry_kind::keyed;
      const bool once = is_whole && !numbered && !c.scope.request_key().empty();
      if (stages && next->end < pending.ids.size()) {
        const std::set<std::string> distinct(pending.ids.begin(), pending.ids.end());
        const auto own_step = once ? std::string(whole_step) : new_uuid_v4();  // which no retry finds
        payload_staging staging(run, rewrite, numbered ? step_of(entries++) : own_step);
        auto writing = staging.write(std::vector(distinct.begin(), distinct.end()), nullptr);
        auto changed = co_await std::move(writing);
        if (!changed) co_return changed.error();
        again.ids = std::move(*changed);
        again.places.resize(again.ids.size());
        break;
      }
      from = next->end;
      if (next->ops.empty()) continue;
      if (const auto paid = co_await run.pay_for_documents(next->ops); !paid) co_return paid;
      meter_piece(run, *next, pending);
      const auto step = once ? std::string(whole_step) : step_of(numbered ? entries++ : 0);
      const auto kind = once ? entry_kind::matches : rewrite.kind;
      auto done = co_await run.commit(std::move(next->ops), kind, step);
      if (!done) co_return done.error();
      mark_piece_paid(run, *next, pending, *done);
      if (auto refused = first_refusal(*done); refused && (once || !rewrite.of_payloads)) co_return *refused;
      if (once) align_with_piece(*done, *next, pending);
      if (auto fine = collect_conflicts(*done, *next, pending, again); !fine) co_return fine;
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
  return rewrite_some(run, std::move(ids), rewrite, true);
}

reply<void> rewrite_matches(write_run& run, const point_rewrite& rewrite) {
  open_collection in;
  in.reader = run.reader;
  in.name = run.name;
  if (const auto whole = co_await wait_for_rewrite(run.c, in); !whole) co_return whole;
  const match_queue::row_check unchecked;
  auto matches = co_await select_matches(run, unchecked, 0);
  if (!matches) co_return matches.error();
  if (can_stage_payloads(run, rewrite) && !matches->has_read_all()) {
    payload_staging staging(run, rewrite, std::string(whole_step));
    auto writing = staging.write({}, &*matches);
    auto changed = co_await std::move(writing);
    if (!changed) co_return changed.error();
    co_return co_await rewrite_some(run, std::move(*changed), rewrite, false);
  }
  for (bool is_first = true; !matches->empty(); is_first = false) {
    delete_points_op next;
    matches->take(next, rewrite.of_payloads);
    const bool are_all = is_first && matches->empty() && matches->has_read_all();
    if (const auto done = co_await rewrite_some(run, std::move(next.ids), rewrite, are_all); !done) co_return done;
    if (const auto filled = co_await fill_matches(run.c, *matches, unchecked); !filled) co_return filled;
  }
  co_return result<void>();
}

}  // namespace waggle::ops
