#include "actors/transfer/source_removal.hpp"

#include "actors/client/snapshot_archive.hpp"
#include "actors/runtime/jobs.hpp"
#include "storage/apply/preconditions.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/log/operation.hpp"

namespace waggle {

source_removal::reply<precondition_op> source_removal::keep_snapshots(std::string name) const {
  constexpr int attempt_ms = 10'000;
  auto look = [&] { return observe_collection(write_overlay(node.kv), tenant_keyspace(owner), name); };
  const auto seen = co_await run_blocking(node.rt, look);
  if (!seen) co_return seen.error();
  if (seen->unchanged.snapshots.empty()) co_return precondition_op();
  result<precondition_op> kept = failure(ec::conflict, "`backup.enabled` is off");
  while (archive != nullptr) {
    kept = co_await archive->save_all(owner, name, keeper, attempt_ms);
    if (kept) co_return kept;
    if (job.stopped()) co_return failure(ec::shutting_down);
    if (kept.error().code != ec::deadline_exceeded) break;
  }
  co_return failure(ec::conflict, "The snapshots of collection '" + name + "' cannot be kept: " + kept.error().message +
                                      ". To lose them, delete them first");
}

source_removal::reply<void> source_removal::remove(collection_record source,
                                                   std::optional<std::uint64_t> last_seqs) const {
  auto kept = co_await keep_snapshots(source.config.name);
  if (!kept && kept.error().code == ec::conflict) co_return failure(ec::precondition_failed, kept.error().message);
  if (!kept) co_return kept.error();
  std::vector<shard_ops> parts(1);
  auto& ops = parts.front().ops;
  // Apply takes no precondition on the graph, which has no snapshots either.
  if (!source.config.is_graph()) ops.emplace_back(std::move(*kept));
  if (last_seqs)
    ops.emplace_back(delete_unchanged_op{*last_seqs});
  else
    ops.emplace_back(delete_collection_op{});
  const auto removed = co_await entries.enter(owner.tenant(), source.id, std::move(parts), false);
  if (removed) co_return result<void>();
  if (removed.error().code != ec::precondition_failed) co_return removed.error();
  co_return failure(ec::precondition_failed,
                    "The snapshots of collection '" + source.config.name + "' changed while they were saved");
}

}  // namespace waggle
