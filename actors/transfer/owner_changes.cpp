// How `collection_copier` serves migrations and changes of one collection's owner.
#include "actors/backup/built_aside.hpp"
#include "actors/backup/staged_graph.hpp"
#include "actors/client/refusal.hpp"
#include "actors/runtime/jobs.hpp"
#include "actors/transfer/abandoned_copies.hpp"
#include "actors/transfer/collection_copier.hpp"
#include "actors/transfer/long_steps.hpp"
#include "actors/transfer/migration_source.hpp"
#include "actors/transfer/source_removal.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/preconditions.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {

constexpr int stagings_max = 9;

/// By its recorded id, else by `label`: the description of a staged copy, or the name of one that an earlier release
/// left.
result<std::optional<collection_record>> find_copy(const kv_store& kv, const tenant_context& target, collection_id id,
                                                   const std::string& label) {
  const bool recorded = id.value > 0;
  auto named = recorded ? find_stored(kv, target, id) : find_stored(kv, target, label);
  if (!named || *named) return named;
  auto staged = all_aside(kv, target);
  if (!staged) return staged.error();
  for (auto& one : *staged)
    if (recorded ? one.id == id : one.config.description == label) return std::optional(std::move(one));
  return std::nullopt;
}

/// Spares a copy that could not be named. The entry that names it checks both again.
result<void> check_name_and_room(const kv_store& kv, const tenant_context& target, const quota_limits& quota,
                                 const stored_collection& source, const std::string& name) {
  const auto holder = observe_collection(write_overlay(kv), tenant_keyspace(target), name);
  if (!holder) return holder.error();
  if (holder->record && !is_empty_graph(holder->record->config, holder->points))
    return failure(ec::collection_already_exists);
  const auto account = load_account(write_overlay(kv), target.tenant());
  if (!account) return account.error();
  return check_room(quota, account->value_or(tenant_record{}).now,
                    growth_by(source.record.config, source.points, source.bytes));
}

}  // namespace

collection_copier::reply<void> collection_copier::copy_stored(std::optional<std::uint64_t> written,
                                                              const stored_collection& source, collection_move& move,
                                                              const employer& by, std::string_view label,
                                                              std::string_view digest) {
  const auto quota = co_await entries_.quota_of(move.owner);
  auto check = [&] { return check_name_and_room(node_.kv, to_, quota, source, move.name); };
  if (const auto fits = co_await run_blocking(node_.rt, check); !fits) co_return fits;
  auto pin = [&] { return line_to(node_, source.record); };
  const auto line = co_await run_patiently(node_.rt, job_, pin);
  if (!line) co_return line.error();
  for (int stagings = 1;; ++stagings) {
    point_cursor points(node_.kv, from_, source.record, *line);
    const auto done = co_await copy_unless(written, points, source.record, move, by, label, digest);
    // A restore in the target clears away a staged collection that is not on record.
    if (done || done.error().code != ec::collection_not_found || stagings == stagings_max) co_return done;
  }
}

collection_copier::reply<void> collection_copier::migrate(std::string plan, collection_move& move, const employer& by) {
  const auto label = unfinished_name(plan, move.source);
  auto find = [&] { return find_copy(node_.kv, to_, move.copy, label); };
  const auto begun = co_await run_blocking(node_.rt, find);
  if (!begun) co_return begun.error();
  if (*begun && (*begun)->aside()) {
    const auto named = co_await is_in_place(move);
    if (!named) co_return named.error();
    if (*named) co_return result<void>();
  } else if (*begun) {
    if ((*begun)->config.name != label && !move.digest.empty()) co_return result<void>();
    if (const auto dropped = co_await drop_copy(plan, move); !dropped) co_return dropped;
  }

  auto measure = [&] { return measure_stored(node_.kv, from_, move.source); };
  const auto source = co_await run_blocking(node_.rt, measure);
  if (!source && source.error().code == ec::collection_not_found)
    co_return failure(ec::collection_not_found, "The source collection was deleted");
  if (!source) co_return source.error();
  // Taken first, so that `finish` keeps a source that has anything the copy may lack.
  const auto digest = co_await migration_digest(node_, job_, from_, source->record);
  if (!digest) co_return digest.error();
  move.write_mark = write_mark_of(*source);
  const std::optional<std::uint64_t> any_version;
  co_return co_await copy_stored(any_version, *source, move, by, "", *digest);
}

collection_copier::reply<void> collection_copier::change_owner(collection_move& move, const employer& by) {
  const auto plan = owner_change_plan(move.from);
  const auto label = unfinished_name(plan, move.source);
  auto measure = [&] { return measure_stored(node_.kv, from_, move.source); };
  const auto source = co_await run_blocking(node_.rt, measure);
  const source_removal removal{node_, entries_, job_, by.archive, from_, from_.tenant()};
  if (const auto kept = co_await removal.keep_snapshots(move.name); !kept) co_return kept.error();
  // What an interrupted attempt has left is older than what was written since.
  if (const auto cleared = co_await drop_copy(plan, move); !cleared) co_return cleared;
  if (!source) co_return source.error();
  auto given = co_await copy_stored(source->last_seqs, *source, move, by, label);
  if (given) {
    const auto dropped = co_await removal.remove(source->record, source->last_seqs);
    if (dropped) co_return given;
    given = dropped.error();
    if (given.error().code == ec::precondition_failed) given = failure(ec::conflict, dropped.error().message);
    // Only a refusal proves that this entry has not deleted the source. Otherwise both stay.
    if (given.error().code != ec::conflict && given.error().code != ec::collection_not_found) co_return given;
  }
  if (const auto undone = co_await drop_copy(plan, move); !undone) co_return undone;
  if (given.error().code == ec::precondition_failed)
    co_return failure(ec::conflict, "The copied collection differs from its source: one of them was written to");
  co_return given;
}

collection_copier::reply<void> collection_copier::drop_copy(std::string plan, collection_move& move) {
  auto find = [&] { return find_copy(node_.kv, to_, move.copy, unfinished_name(plan, move.source)); };
  const auto found = co_await run_blocking(node_.rt, find);
  if (!found) co_return found.error();
  if (*found) {
    operation drop = delete_collection_op{};
    const auto dropped = co_await entries_.enter_one(move.owner, (*found)->id, std::move(drop), false);
    if (!dropped && dropped.error().code != ec::collection_not_found) co_return dropped.error();
  }
  move.copy = {};
  co_return result<void>();
}

}  // namespace waggle
