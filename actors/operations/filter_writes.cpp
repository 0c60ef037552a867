// Deletes and payload patches by filter: one log entry if they are small, else staged in bounded entries and then
// committed by one (ADR 0069).
#include <algorithm>
#include <bit>
#include <map>

#include "actors/client/refusal.hpp"
#include "actors/operations/lost_vectors.hpp"
#include "actors/operations/points.hpp"
#include "actors/operations/search.hpp"
#include "actors/operations/targets.hpp"
#include "actors/protocol/write_command.hpp"
#include "actors/runtime/spare_memory.hpp"
#include "base/uuid.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/payload/payload.hpp"

namespace waggle::ops {
namespace {
using staging_action = filter_write_op::action;

std::shared_ptr<write_command> matches_command(context& c, operation op, const std::string& step) {
  auto command = command_of(c, std::move(op), step);
  command->by_filter = true;
  return command;
}

/// Without a request id: it is of no interest to a retry.
std::shared_ptr<write_command> locking_command(staging_action what, std::uint64_t attempt) {
  auto command = std::make_shared<write_command>();
  command->ops.emplace_back(filter_write_op{what, attempt});
  return command;
}

std::string staging_step(std::uint64_t attempt, std::uint64_t round) {
  return std::to_string(attempt) + "/" + std::to_string(round);
}

/// Only the outcome of a write with a request id has ids of its own.
void report_matches(const match_write& write, const write_outcome& done, const std::vector<std::string>& sent) {
  const auto& ids = done.ids.empty() ? sent : done.ids;
  for (std::size_t i = 0; i < ids.size() && i < done.items.size(); ++i)
    if (!done.items[i].created) write.report(ids[i], done.items[i].code);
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

/// False if some shard has answered with what an earlier attempt did.
bool is_commit_of(std::uint64_t attempt, const write_outcome& done) {
  const auto all = receipts_in(done);
  if (!all || !all->contains(attempt)) return false;
  return all->at(attempt).size() == all->at(attempt).front().shard_count;
}

/// Reports the points behind the receipts of `done`, from the remembered outcomes of their staging.
reply<void> replay_staging(context& c, const std::string& name, const match_write& write, const write_outcome& done) {
  const auto all = receipts_in(done);
  if (!all) co_return all.error();
  for (const auto& of_attempt : *all) {
    const auto& first = of_attempt.second.front();
    for (std::uint64_t round = 0; round < first.rounds; ++round) {
      auto command = matches_command(c, delete_points_op{}, staging_step(first.attempt, round));
      const auto staged = co_await c.db.write(c.scope, name, std::move(command));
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

reply<write_outcome> stage_and_commit(context& c, const std::string& name, match_queue& matches,
                                      const match_write& write, std::uint64_t attempt) {
  auto command = locking_command(staging_action::lock, attempt);
  auto done = co_await c.db.write(c.scope, name, std::move(command));
  if (!done) co_return done;
  std::uint64_t round = 0;
  for (; !matches.empty(); ++round) {
    pause_keeping_pages();
    delete_points_op next;
    matches.take(next, false);
    filter_write_op op{staging_action::stage, attempt, round, write.patch, next.ids, std::move(next.only_versions)};
    command = matches_command(c, std::move(op), staging_step(attempt, round));
    done = co_await c.db.write(c.scope, name, std::move(command));
    if (!done) co_return done;
    if (const auto refused = first_refusal(*done)) co_return failure(refused->code);
    report_matches(write, *done, next.ids);
    if (const auto filled = co_await fill_matches(c, matches, &write.check); !filled) co_return filled.error();
  }
  filter_write_op commit{staging_action::commit, attempt, round};
  command = matches_command(c, std::move(commit), step_of(write.round));
  co_return co_await c.db.write(c.scope, name, std::move(command));
}

/// Apply knows no payload limit. Each point is patched only while it is what it was here.
match_queue::row_check patch_check(const context& c, const filtered_write& request, std::size_t patch_bytes) {
  return [&c, &request, patch_bytes, total = std::uint64_t{0}](const row_fields& row) mutable -> result<void> {
    constexpr std::uint64_t total_max = 512u << 20;
    total += patch_bytes;
    if (total > total_max && !request.dry_run)
      return failure(ec::payload_too_large,
                     "The patch, counted once per matching point, exceeds 512 MiB; match fewer points");
    const auto bytes_max = c.config.limits.payload_bytes_max;
    if (row.payload.size() + patch_bytes <= bytes_max) return {};
    const auto merged = merge_patch(row.payload, request.patch, bytes_max);
    if (merged || merged.error().code != ec::payload_too_large) return {};
    return failure(ec::payload_too_large,
                   "The payload of '" + std::string(row.id) + "' would be larger than limits.max_payload_kb");
  };
}
}  // namespace

reply<void> fill_matches(context& c, match_queue& matches, const match_queue::row_check* check) {
  return c.db.compute(c.scope, [&c, &matches, check]() -> result<void> {
    if (const auto usable = check_lost_vectors(c.scope, matches.views(), false, matches.accept()); !usable)
      return usable.error();
    return check ? matches.fill(*check) : matches.fill();
  });
}

reply<match_queue> select_matches(context& c, const std::string& name, reader_ptr reader, const filter& accept,
                                  const match_write* write) {
  const auto* check = write ? &write->check : nullptr;
  for (int selections = 1;; ++selections) {
    match_queue matches(reader->views(), accept, write ? write->patch.size() : 0);
    const auto filled = co_await fill_matches(c, matches, check);
    if (filled) co_return std::move(matches);
    if (!segment_reads::is_refusal(filled.error()) || selections == selections_max) co_return filled.error();
    c.scope.segments().clear();
    auto repaired = co_await c.db.open(c.scope, name, true);
    if (!repaired) co_return repaired.error();
    if ((*repaired)->record().id != reader->record().id) co_return filled.error();
    reader = std::move(*repaired);
  }
}

reply<void> write_matches(context& c, const std::string& name, match_queue& matches, const match_write& write) {
  constexpr std::uint32_t stages_since = 12;  // peer_wire::speaks
  constexpr std::int64_t abort_us_max = 2'000'000;
  const bool keyed = !c.scope.request_key().empty();
  if (matches.empty() && !keyed) co_return result<void>();
  result<write_outcome> done = failure(ec::internal_error);
  delete_points_op all;
  if (matches.fits_single_entry() || !c.db.all_speak(stages_since)) {
    for (matches.take(all, true); !matches.has_read_all(); matches.take(all, true))
      if (const auto filled = co_await fill_matches(c, matches, &write.check); !filled) co_return filled;
    operation op = all;
    if (!write.patch.empty()) op = patch_payloads_op{all.ids, all.only_versions, write.patch};
    auto command = matches_command(c, std::move(op), step_of(write.round));
    done = co_await c.db.write(c.scope, name, std::move(command));
  } else {
    const auto attempt = std::bit_cast<std::array<std::uint64_t, 2>>(random_uuid_v4())[0];
    done = co_await stage_and_commit(c, name, matches, write, attempt);
    if (done && !first_refusal(*done) && (!keyed || is_commit_of(attempt, *done))) co_return result<void>();
    // It frees the shards that have not committed, also after the request's deadline. If it fails, their lock expires.
    call_context cleanup(c.scope.who(), system_clock().steady_us() + abort_us_max);
    auto command = locking_command(staging_action::abort, attempt);
    static_cast<void>(co_await c.db.write(cleanup, name, std::move(command)));
    write.retract();
  }
  if (!done) co_return done.error();
  if (auto refused = first_refusal(*done)) co_return *refused;
  report_matches(write, *done, all.ids);
  co_return co_await replay_staging(c, name, write, *done);
}

reply<filtered_result> write_by_filter(context& c, const std::string& name, filtered_write& request) {
  if (!request.accept || request.accept->matches_all())
    co_return failure::validation("filter", "must hold at least one condition");
  filtered_result done;
  match_write write;
  if (request.patch.present()) write.patch = request.patch.to_text();
  write.report = [&](const std::string& id, ec code) {
    ++done.matched;
    done.changed += code == ec::ok;
    if (request.report) request.report(id, code == ec::ok);
  };
  write.retract = [&] {
    done.matched = done.changed = 0;
    if (request.retract) request.retract();
  };
  for (int selections = 1;; ++selections) {
    auto reader = co_await c.db.open(c.scope, name, true);
    if (!reader) co_return reader.error();
    bind_vector_name(request.accept, request.filter_json, (*reader)->record().notes);
    const auto views = (*reader)->views();
    auto counting = c.db.compute(c.scope, [&]() -> result<void> {
      if (const auto usable = check_lost_vectors(c.scope, views, false, &*request.accept); !usable)
        return usable.error();
      done.scanned = shard_view::count(views, nullptr);
      if (request.dry_run) done.matched = shard_view::count(views, &*request.accept);
      return {};
    });
    if (const auto counted = co_await std::move(counting); !counted) co_return counted.error();
    if (!write.patch.empty()) write.check = patch_check(c, request, write.patch.size());
    if (request.dry_run && !write.check) co_return done;
    auto selected = co_await select_matches(c, name, *reader, *request.accept, &write);
    if (!selected) co_return selected.error();
    auto& matches = *selected;
    for (; request.dry_run && !matches.has_read_all(); matches.clear())
      if (const auto filled = co_await fill_matches(c, matches, &write.check); !filled) co_return filled.error();
    if (request.dry_run) co_return done;
    const auto written = co_await write_matches(c, name, matches, write);
    if (written) co_return done;
    if (!is_stale_selection(written.error()) || selections == selections_max) co_return written.error();
  }
}

}  // namespace waggle::ops
