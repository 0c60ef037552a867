// The read-modify-write loop behind conditional writes, payload edits and the deletion of vectors by filter.
#include <algorithm>
#include <numeric>

#include "actors/operations/conflict_backoff.hpp"
#include "actors/operations/queries.hpp"
#include "actors/operations/write_run.hpp"

namespace waggle::ops {
namespace {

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
                                 const pending_rewrites& pending, std::size_t from, bool must_exist) {
  constexpr std::size_t piece_points_max = 500, piece_bytes_max = 32U << 20;
  auto ids = std::span(pending.ids).subspan(from);
  if (rewrite.in_pieces) ids = ids.first(std::min(piece_points_max, ids.size()));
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
    return bytes < piece_bytes_max;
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

void mark_piece_paid(write_run& run, const rewrite_piece& piece, const pending_rewrites& pending,
                     const write_outcome& done) {
  if (!run.c.scope.request_key().empty()) return;
  for (std::size_t row = 0; row < piece.sources.size() && row < done.items.size(); ++row) {
    const auto place = pending.places[piece.sources[row]];
    if (done.items[row].code == ec::ok && place < run.document_bytes.size()) run.document_bytes[place] = 0;
  }
}

}  // namespace

bool meets(const write_condition& condition, const std::string& id, const point* stored) {
  if (stored == nullptr) return condition.inserts;
  return condition.updates && (condition.accept.matches_all() ||
                               condition.accept.matches(id, stored->payload, false, point_vectors(*stored)));
}

reply<void> rewrite_points(write_run& run, std::vector<std::string> ids, const point_rewrite& rewrite) {
  auto& c = run.c;
  pending_rewrites pending, again;
  pending.places.resize(ids.size());
  std::iota(pending.places.begin(), pending.places.end(), std::size_t{0});
  pending.ids = std::move(ids);
  auto reader = run.reader;
  conflict_backoff retries(c.scope);
  for (int tries = 0, entries = 0; !pending.ids.empty(); ++tries) {
    if (tries > 0)
      if (const auto waited = co_await retries.wait(); !waited) co_return waited;
    // A cutover may have moved the points to other shards.
    if (tries > 0 || !rewrite.in_pieces) {
      auto reopened = co_await c.db.open(c.scope, run.name, false);
      if (!reopened) co_return reopened.error();
      reader = std::move(*reopened);
    }
    const bool must_exist = rewrite.must_exist && tries == 0;
    for (std::size_t from = 0; from < pending.ids.size();) {
      if (c.scope.deadline_ms() == 0) co_return failure(ec::deadline_exceeded);
      auto planning =
          c.db.read_disk(c.scope, [&] { return plan_piece(run, *reader, rewrite, pending, from, must_exist); });
      auto next = co_await std::move(planning);
      if (!next) co_return next.error();
      from = next->end;
      if (next->ops.empty()) continue;
      if (const auto paid = co_await run.pay_for_documents(next->ops); !paid) co_return paid;
      meter_piece(run, *next, pending);
      const auto step = step_of(rewrite.kind == entry_kind::keyed ? entries++ : 0);
      const auto done = co_await run.commit(std::move(next->ops), rewrite.kind, step);
      if (!done) co_return done.error();
      mark_piece_paid(run, *next, pending, *done);
      if (auto refused = first_refusal(*done); refused && !rewrite.in_pieces) co_return *refused;
      if (auto fine = collect_conflicts(*done, *next, pending, again); !fine) co_return fine;
    }
    pending = std::exchange(again, {});
  }
  co_return result<void>();
}

reply<void> rewrite_matches(write_run& run, const point_rewrite& rewrite) {
  open_collection in;
  in.reader = run.reader;
  in.name = run.name;
  if (const auto whole = co_await wait_for_rewrite(run.c, in); !whole) co_return whole;
  const match_queue::row_check unchecked;
  auto matches = co_await select_matches(run, unchecked, 0);
  if (!matches) co_return matches.error();
  while (!matches->empty()) {
    delete_points_op next;
    matches->take(next, rewrite.in_pieces);
    if (const auto done = co_await rewrite_points(run, std::move(next.ids), rewrite); !done) co_return done;
    if (const auto filled = co_await fill_matches(run.c, *matches, unchecked); !filled) co_return filled;
  }
  co_return result<void>();
}

}  // namespace waggle::ops
