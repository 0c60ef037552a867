// Writes that apply has refused for a staged write's lock wait in the leader, and are proposed again (ADR 0119).
#include "actors/replication/replica.hpp"
#include "storage/apply/snapshot_task.hpp"

namespace waggle {

/// Those whose lock has ended are queued before its owner hears of that, and so go before its next write.
void replica::park_refused(const applied_batch& batch, std::vector<committed_entry>& entries) {
  for (std::size_t i = 0; i < batch.outcomes.size(); ++i) {
    if (batch.outcomes[i].reason != failure_reason::staged_write_running) continue;
    auto node = in_log_.extract(entries[i].index.value);
    if (node.empty()) continue;
    // Its writer may be on another node, which waits to hear that the entry is committed.
    const propose again{batch.work[i].first, std::make_shared<std::string>(std::move(entries[i].bytes)), false, true};
    parked_.park(again.owner, {again, std::move(node.mapped())}, node_.time.steady_us());
  }
  const auto queue = [this](waiting_write w) {
    const auto owner = w.what.owner;
    const auto bytes = w.what.entry->size();
    pending_.push(owner, std::move(w), bytes);
  };
  for (const auto& change : batch.catalog)
    if (change.dropped || !change.record.locked()) parked_.take_of(change.record.owner, queue);
}

}  // namespace waggle
