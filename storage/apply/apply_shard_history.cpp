// The steps by which the primary group controls the history of a distributed collection's shard (ADR 0092).
#include <algorithm>

#include "storage/apply/runner.hpp"
#include "storage/apply/shard_history.hpp"

namespace waggle {

result<void> state_machine::runner::begin_shard_history() {
  const auto account = account_of_shard(entry_.collection);
  if (!account) return account.error();
  if (*account && (*account)->keeps_history) tx_.history.begin(entry_.owner, (*account)->position + 1);
  return {};
}

void state_machine::runner::end_shard_history(shard_account& account) {
  if (!account.keeps_history) return;
  account.history_bytes += index_shard_change(tx_.overlay, entry_.owner, tx_.history.take());
  // A reported version is a restore point, so it must not lie inside a rewrite that goes in steps.
  if (collection_->restoring()) account.counters.last_seq = collection_->task->last_seqs.front();
}

result<void> state_machine::runner::change_shard_history(const spread_step& step) {
  auto found = account_of_shard(step.which);
  if (!found) return found.error();
  const auto record = machine_.find_collection(tx_, entry_.owner, step.which);
  if (!record) return record.error();
  if (!*found || !*record) return {};  // It is dropped or archived.
  auto& account = **found;
  if (step.what == spread_step::kind::archive) {
    // With history on, a deletion leaves the points.
    tx_.history.begin(entry_.owner, account.position + 1);
    auto dropped = drop_collection(**record);
    tx_.history.take();
    return dropped;
  }
  if (step.what == spread_step::kind::release) {
    release_shard_history(tx_.overlay, entry_.owner, step.which, account);
  } else {
    const auto counters = tx_.counters(**record, shard_id{});
    if (!counters) return counters.error();
    const auto floor = std::min(seq_no(step.seq), counters->last_seq);
    auto retained = retain_shard_history(tx_.overlay, entry_.owner, step.which, counters->last_seq, floor, account);
    if (!retained) return retained;
  }
  ++account.position;
  tx_.overlay.put(kv_family::meta, keys_.shard_account(step.which), encode_shard_account(account));
  return {};
}

}  // namespace waggle
