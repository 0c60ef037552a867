// Deletes and payload patches by filter: one log entry if they are small, else staged in bounded entries and then
// committed by one (ADR 0069).
#include <algorithm>
#include <bit>
#include <map>

#include "actors/client/refusal.hpp"
#include "actors/operations/conflict_backoff.hpp"
#include "actors/operations/derived_texts.hpp"
#include "actors/operations/lost_vectors.hpp"
#include "actors/operations/write_run.hpp"
#include "actors/runtime/spare_memory.hpp"
#include "actors/versions/chunk_metadata.hpp"
#include "actors/versions/chunk_payloads.hpp"
#include "base/clock.hpp"
#include "base/joined_content.hpp"
#include "base/uuid.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/payload/payload.hpp"
#include "storage/schema/collection_schema.hpp"

namespace waggle::ops {
namespace {

using staging_action = filter_write_op::action;
/// How often a write selects its points, if cutovers renumber them meanwhile.
constexpr int selections_max = 3;

/// One selection of points, and their write.
struct match_round {
  write_run& run;
  std::string patch;  ///< "": the points are deleted
  std::string step;   ///< keeps the request ids of several rounds apart
  match_queue::row_check check = nullptr;
  std::uint64_t matched = 0, changed = 0, outdated = 0;

  void report(const std::string& id, ec code) {
    if (run.written_documents.contains(documents::document_of(id))) return;
    ++matched;
    changed += code == ec::ok;
    outdated += code == ec::precondition_failed;
    if (run.request.observer.report) run.request.observer.report(id, code == ec::ok);
  }
  /// Only the outcome of a write with a request id has ids of its own.
  void report_all(const write_outcome& done, const std::vector<std::string>& sent) {
    const auto& ids = done.ids.empty() ? sent : done.ids;
    for (std::size_t i = 0; i < ids.size() && i < done.items.size(); ++i)
      if (!done.items[i].created) report(ids[i], done.items[i].code);
  }
  void retract() {
    matched = changed = outdated = 0;
    if (run.request.observer.retract) run.request.observer.retract();
  }
};

std::string staging_step(std::uint64_t attempt, std::uint64_t round) {
  return std::to_string(attempt) + "/" + std::to_string(round);
}

/// By attempt. The shards of a distributed collection may have committed in different ones.
using receipts_by_attempt = std::map<std::uint64_t, std::vector<commit_receipt>>;

result<receipts_by_attempt> receipts_in(const write_outcome& done) {
  receipts_by_attempt all;
  for (std::size_t i = 0; i < done.ids.size() && i < done.items.size(); ++i) {
    if (!done.items[i].created) continue;
    const auto receipt = decode_commit_receipt(done.ids[i]);
    if (!receipt) return receipt.error();
    all[receipt->attempt].push_back(*receipt);
  }
  return all;
}

/// Reports the points behind the receipts of `done`, from the remembered outcomes of their staging.
reply<void> replay_staging(match_round& write, const write_outcome& done) {
  const auto all = receipts_in(done);
  if (!all) co_return all.error();
  for (const auto& of_attempt : *all) {
    const auto& first = of_attempt.second.front();
    for (std::uint64_t round = 0; round < first.rounds; ++round) {
      auto asking = write.run.commit_one(delete_points_op{}, entry_kind::matches, staging_step(first.attempt, round));
      const auto staged = co_await std::move(asking);
      if (!staged) co_return staged.error();
      if (staged->ids.empty())
        co_return failure(ec::conflict, "This request has been applied, but its results are no longer remembered");
      for (std::size_t i = 0; i < staged->ids.size() && i < staged->items.size(); ++i) {
        const auto shard = shard_of(staged->ids[i], first.shard_count).value;
        if (std::ranges::count(of_attempt.second, shard, &commit_receipt::shard) > 0)
          write.report(staged->ids[i], staged->items[i].code);
      }
    }
  }
  co_return result<void>();
}

reply<write_outcome> stage_and_commit(match_round& write, match_queue& matches, std::uint64_t attempt) {
  auto& run = write.run;
  auto locking = run.commit_one(filter_write_op{staging_action::lock, attempt}, entry_kind::unkeyed);
  auto done = co_await std::move(locking);
  if (!done) co_return done;
  std::uint64_t round = 0;
  for (; !matches.empty(); ++round) {
    pause_keeping_pages();
    delete_points_op next;
    matches.take(next, false, run.c.db.bounds_entries());
    filter_write_op op{staging_action::stage, attempt, round, write.patch, next.ids, std::move(next.only_versions)};
    auto staging = run.commit_one(std::move(op), entry_kind::matches, staging_step(attempt, round));
    done = co_await std::move(staging);
    if (!done) co_return done;
    if (const auto refused = first_refusal(*done)) co_return failure(refused->code);
    write.report_all(*done, next.ids);
    if (const auto filled = co_await fill_matches(run.c, matches, write.check); !filled) co_return filled.error();
  }
  auto committing =
      run.commit_one(filter_write_op{staging_action::commit, attempt, round}, entry_kind::matches, write.step);
  co_return co_await std::move(committing);
}

/// Skips points that change meanwhile. A retried request reports what its first attempt did.
reply<void> commit_matches(match_round& write, match_queue& matches) {
  auto& c = write.run.c;
  const bool keyed = !c.scope.request_key().empty();
  if (matches.empty() && !keyed) co_return result<void>();
  result<write_outcome> done = failure(ec::internal_error);
  delete_points_op all;
  if (matches.fits_single_entry()) {
    for (matches.take(all, true); !matches.has_read_all(); matches.take(all, true))
      if (const auto filled = co_await fill_matches(c, matches, write.check); !filled) co_return filled;
    operation op = all;
    if (!write.patch.empty()) op = patch_payloads_op{all.ids, all.only_versions, write.patch};
    done = co_await write.run.commit_one(std::move(op), entry_kind::matches, write.step);
  } else {
    const auto attempt = new_staging_attempt();
    done = co_await stage_and_commit(write, matches, attempt);
    if (done && !first_refusal(*done) && (!keyed || is_commit_of(attempt, *done))) co_return result<void>();
    static_cast<void>(co_await abort_staging(write.run, attempt));
    write.retract();
  }
  if (!done) co_return done.error();
  if (auto refused = first_refusal(*done)) co_return *refused;
  write.report_all(*done, all.ids);
  co_return co_await replay_staging(write, *done);
}

/// Whether the patch may change more than the metadata of the row.
bool may_change_text(json_value patch, const row_fields& row) {
  if (row.payload.find(joined_content_mark) != std::string_view::npos) return true;
  if (!patch.is_object()) return false;
  bool names_own = false;
  for (const auto member : patch.as_object())
    names_own = names_own || documents::is_chunk_member(member.key, {true, true});
  return names_own;
}

result<void> check_patched_text(const write_run& run, json_value patch, const row_fields& row) {
  const auto patched = merge_patch(row.payload, patch);
  if (!patched) return {};  // apply reports that
  if (documents::is_document_chunk(row.id, row.payload))
    return documents::check_members_kept(row.id, row.payload, *patched, false);
  return check_text_kept(run.reader->record(), row.id, row.payload, *patched);
}

/// Apply knows no payload limit. Each point is patched only while it is what it was here.
match_queue::row_check patch_check(const write_run& run, json_value patch, std::size_t patch_bytes) {
  return [&run, patch, patch_bytes, total = std::uint64_t{0}](const row_fields& row) mutable -> result<void> {
    constexpr std::uint64_t total_max = 512u << 20;
    total += patch_bytes;
    if (total > total_max && !run.request.dry_run)
      return failure(ec::payload_too_large,
                     "The patch, counted once per matching point, exceeds 512 MiB; match fewer points");
    if (may_change_text(patch, row))
      if (auto kept = check_patched_text(run, patch, row); !kept) return kept;
    const auto bytes_max = run.c.config.limits.payload_bytes_max;
    if (row.payload.size() + patch_bytes <= bytes_max) return {};
    const auto merged = merge_patch(row.payload, patch, bytes_max);
    if (merged || merged.error().code != ec::payload_too_large) return {};
    return failure(ec::payload_too_large,
                   "The payload of '" + std::string(row.id) + "' would be larger than limits.max_payload_kb");
  };
}

reply<void> count_scanned(write_run& run) {
  return run.c.db.compute(run.c.scope, [&run, views = run.reader->views()]() -> result<void> {
    const auto* accept = &*run.request.target.matching;
    if (const auto usable = check_lost_vectors(run.c.scope, views, false, accept); !usable) return usable.error();
    run.out.scanned = shard_view::count(views, nullptr);
    if (run.request.dry_run) run.out.matched = shard_view::count(views, accept);
    return {};
  });
}

/// A dry run is refused where the write would be.
reply<void> check_all_matches(match_round& write, match_queue& matches) {
  for (; !matches.has_read_all(); matches.clear())
    if (const auto filled = co_await fill_matches(write.run.c, matches, write.check); !filled) co_return filled;
  co_return result<void>();
}

}  // namespace

bool is_commit_of(std::uint64_t attempt, const write_outcome& done) {
  const auto all = receipts_in(done);
  if (!all || !all->contains(attempt)) return false;
  return all->at(attempt).size() == all->at(attempt).front().shard_count;
}

reply<write_outcome> abort_staging(write_run& run, std::uint64_t attempt) {
  constexpr std::int64_t abort_us_max = 2'000'000;
  call_context cleanup(run.c.scope.who(), system_clock().steady_us() + abort_us_max);
  auto command = std::make_shared<write_command>();
  command->ops.emplace_back(filter_write_op{staging_action::abort, attempt});
  co_return co_await run.c.db.write(cleanup, run.name, std::move(command));
}

std::uint64_t new_staging_attempt() { return std::bit_cast<std::array<std::uint64_t, 2>>(random_uuid_v4())[0]; }

reply<void> fill_matches(context& c, match_queue& matches, const match_queue::row_check& check) {
  return c.db.compute(c.scope, [&c, &matches, &check]() -> result<void> {
    if (const auto usable = check_lost_vectors(c.scope, matches.views(), false, matches.accept()); !usable)
      return usable.error();
    return matches.fill(check);
  });
}

reply<match_queue> select_matches(write_run& run, const match_queue::row_check& check, std::size_t added_bytes) {
  const auto collection = run.reader->record().id;
  for (int selections = 1;; ++selections) {
    match_queue matches(run.reader->views(), *run.request.target.matching, added_bytes);
    const auto filled = co_await fill_matches(run.c, matches, check);
    if (filled) co_return std::move(matches);
    if (filled.error().reason != failure_reason::segment_under_repair || selections == selections_max)
      co_return filled.error();
    run.c.scope.segments().clear();
    if (const auto repaired = co_await run.reopen(); !repaired) co_return repaired.error();
    if (run.reader->record().id != collection) co_return filled.error();
  }
}

reply<void> write_matches(write_run& run) {
  const auto* patch = std::get_if<payload_patch>(&run.request.change);
  const bool dry_run = run.request.dry_run;
  const filter asked = *run.request.target.matching;
  conflict_backoff retries(run.c.scope);
  for (int round = 0, selections = 1;;) {
    if (run.is_native()) run.request.target.matching = asked.for_vector(run.reader->schema()->vector_name());
    if (run.is_native() || dry_run)
      if (const auto counted = co_await count_scanned(run); !counted) co_return counted;
    if (dry_run && patch == nullptr) co_return result<void>();
    match_round write{run, {}, step_of(round)};
    if (patch != nullptr) {
      write.patch = patch->patch.to_text();
      write.check = patch_check(run, patch->patch, write.patch.size());
    }
    auto matches = co_await select_matches(run, write.check, write.patch.size());
    if (!matches) co_return matches.error();
    if (dry_run) co_return co_await check_all_matches(write, *matches);
    const auto done = co_await commit_matches(write, *matches);
    if (!done && (done.error().reason != failure_reason::stale_selection || selections == selections_max))
      co_return done;
    run.out.matched += write.matched;
    run.out.done += write.changed;
    // A point that somebody has changed meanwhile may still match.
    if (done && (run.is_native() || write.outdated == 0)) co_return done;
    ++(done ? round : selections);
    if (const auto waited = co_await retries.wait(); !waited) co_return waited;
    if (const auto found = co_await run.reopen(); !found) co_return found;
  }
}

}  // namespace waggle::ops
