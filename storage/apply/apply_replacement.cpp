// One collection in service takes the place of another (ADR 0118).
#include <algorithm>
#include <utility>

#include "storage/apply/runner.hpp"

namespace waggle {

result<void> state_machine::runner::operator()(const replace_collection_op& op) {
  const auto holder = holder_of(op.name);
  if (!holder) return holder.error();
  const auto& old = *holder;
  if (!old || old->config.name != op.name || old->config.is_graph()) return refuse(ec::collection_not_found);
  if (old->id == collection_->id || collection_->aside() || old->task || collection_->task)
    return refuse(ec::conflict, "One of the two collections is busy; retry");
  collection_record record = *collection_, replaced = *old;
  record.aliases.insert(record.aliases.end(), old->aliases.begin(), old->aliases.end());
  if (record.aliases.size() > collection_aliases_max)
    return refuse(ec::conflict, "The collection has too many aliases");
  std::ranges::sort(record.aliases);

  if (auto dropped = drop_collection(old, false); !dropped) return dropped;
  tx_.catalog.pop_back();  // so that nobody finds the name without a collection
  tx_.overlay.erase(kv_family::meta, keys_.name_record(record.config.name));
  const auto id = tenant_keyspace::be64(record.id.value);
  tx_.overlay.put(kv_family::meta, keys_.name_record(op.name), id);
  for (const auto& alias : old->aliases) tx_.overlay.put(kv_family::meta, keys_.name_record(alias), id);
  record.config.name = op.name;
  record.created_ms = old->created_ms;
  record.updated_ms = entry_.time_ms;
  // To HiveHub, the old collection goes on and the new one ends.
  std::swap(record.uuid, replaced.uuid);
  put_collection(std::move(record));
  tx_.catalog.back().replaced = std::move(replaced);
  return {};
}

}  // namespace waggle
