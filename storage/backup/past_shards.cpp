// Connects a view of the past to the shards that its distributed collections had then (ADR 0092).
#include "storage/apply/shard_history.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/backup/tenant_view.hpp"

namespace waggle {

result<void> tenant_view::pin_past(
    const std::function<result<std::shared_ptr<const shard_line>>(const collection_record&)>& how) {
  const write_overlay store(*kv_, snapshot());
  for (auto& one : collections_) {
    if (!one.record.spread) continue;
    const auto state = find_spread_state(store, one.record.owner, one.record.spread->first);
    if (!state) return state.error();
    if (!*state) continue;
    auto versions = shard_versions_at(store, one.record.owner, **state, lsn_);
    if (!versions) return versions.error();
    if (versions->empty()) continue;
    auto line = how(one.record);
    if (!line && line.error().code != ec::collection_not_found) return line.error();
    if (!line || !*line) continue;
    // The position may have left the window since this view was taken.
    const auto reached = shards_reach(collection_store(*kv_, snapshot(), one.record, *line), one.record, *versions);
    if (!reached) return reached.error();
    if (!*reached) continue;
    one.last = std::move(*versions);
    one.line = std::move(*line);
  }
  return {};
}

}  // namespace waggle
