#include "actors/backup/snapshot_listing.hpp"

#include "actors/data/collection_reader.hpp"
#include "storage/apply/write_overlay.hpp"

namespace waggle {

result<stored_snapshots> list_stored_snapshots(const node_services& node, const tenant_context& who,
                                               const std::string& name) {
  auto seen = observe_collection(write_overlay(node.kv), tenant_keyspace(who), name);
  if (!seen) return seen.error();
  stored_snapshots from{std::move(*seen)};
  // Shards that have reported no snapshot are not asked: they may be lost, which is a reason to restore or delete.
  if (from.seen.unchanged.snapshots.empty() || from.seen.record->config.name != name) return from;
  auto line = line_to(node, *from.seen.record);
  if (!line) return failure(ec::conflict, "they cannot be read (" + line.error().message + ")");
  from.line = std::move(*line);
  const collection_reader reader(std::make_shared<const collection_record>(*from.seen.record), node.kv, node.time, {});
  auto listed = from.line ? reader.over(from.line)->snapshots() : reader.snapshots();
  if (!listed) return listed.error();
  from.snapshots = std::move(*listed);
  return from;
}

}  // namespace waggle
