#include "actors/operations/archived_snapshots.hpp"

#include <algorithm>
#include <tuple>

#include "actors/data/collection_reader.hpp"
#include "actors/operations/collections.hpp"

namespace waggle::ops {

reply<precondition_op> archive_snapshots(context& c, std::string name) {
  constexpr int delete_ms = 1000;
  name = c.scope.bare_name(name);
  result<precondition_op> saved = failure(ec::conflict, "`backup.enabled` is off");
  if (auto* archive = c.db.archive()) {
    const int left_ms = c.scope.deadline_ms();
    saved = co_await archive->save_all(c.scope.who(), name, c.scope.who().tenant(),
                                       left_ms - std::min(delete_ms, left_ms / 2));
  }
  if (saved) co_return saved;
  auto why = saved.error();
  const auto prefix = "Collection '" + name + "' is not deleted, because ";
  if (why.code == ec::deadline_exceeded)
    why.message = prefix + "its snapshots are still being saved; repeat the request";
  else
    why.message = prefix + "its snapshots cannot be kept: " + why.message + ". To lose them, delete them first";
  co_return why;
}

reply<std::vector<archived_snapshot>> archived_snapshots(context& c, std::string name) {
  const std::vector<archived_snapshot> none;
  if (c.db.archive() == nullptr) co_return none;
  name = c.scope.bare_name(name);
  auto found = co_await c.db.archive()->list(c.scope.who().tenant(), name);
  if (!found || found->empty()) co_return found;
  const auto may = c.scope.may_use(name);
  if (may) co_return found;
  if (may.error().code == ec::collection_not_found) co_return none;
  co_return may.error();
}

reply<std::optional<archived_snapshot>> find_archived_snapshot(context& c, std::string name, std::string id) {
  auto all = co_await archived_snapshots(c, std::move(name));
  if (!all) co_return all.error();
  std::optional<archived_snapshot> found;
  for (auto& one : *all)
    if (one.snapshot.id == id) found = std::move(one);
  co_return found;
}

reply<snapshot_list> all_snapshots(context& c, std::string name) {
  snapshot_list list;
  list.collection = c.scope.bare_name(name);
  // In this order, because a snapshot is archived before its collection is deleted.
  const auto reader = co_await c.db.open_catalog(c.scope, name);
  if (!reader && reader.error().code != ec::collection_not_found) co_return reader.error();
  if (reader) {
    auto own = co_await list_snapshots(c, **reader, &list.incomplete);
    if (!own) co_return own.error();
    list.collection = (*reader)->record().config.name;
    list.snapshots = std::move(*own);
  }
  const auto archived = co_await archived_snapshots(c, name);
  if (!archived) co_return archived.error();
  if (!reader && archived->empty()) co_return reader.error();
  for (const auto& one : *archived)
    if (std::ranges::count(list.snapshots, one.snapshot.id, &snapshot_record::id) == 0)
      list.snapshots.push_back(one.snapshot);
  std::ranges::sort(list.snapshots, {}, [](const snapshot_record& one) { return std::tie(one.created_ms, one.id); });
  co_return list;
}

}  // namespace waggle::ops
