#include "actors/operations/deleted_collections.hpp"

#include <algorithm>

#include "actors/data/collection_reader.hpp"
#include "actors/operations/archived_snapshots.hpp"
#include "actors/operations/collections.hpp"
#include "actors/operations/write_support.hpp"
#include "actors/protocol/write_command.hpp"
#include "storage/apply/write_outcome.hpp"
#include "storage/format_gate.hpp"

namespace waggle::ops {
namespace {

/// The names are checked here, because `database::write` would follow an alias that a live collection has taken.
reply<write_outcome> change_deleted(context& c, deleted_collection_op op) {
  for (const auto* name : {&op.name, &op.new_name})
    if (auto may = name->empty() ? result<void>() : c.scope.may_use(*name); !may) co_return may.error();
  if (op.name == graph_collection_name) co_return no_deleted_collection(op.name, op.which);
  if (!format_gate::allows(format_gate::release_0_4))
    co_return format_gate::not_finalized("Keeping deleted collections");
  auto name = op.name;
  auto command = command_of(c, std::move(op));
  co_return co_await c.db.write(c.scope, std::move(name), std::move(command));
}

}  // namespace

std::uint64_t restorable_ms(const context& c) {
  constexpr std::uint64_t ms_per_second = 1000;
  return format_gate::allows(format_gate::release_0_4) ? ms_per_second * c.config.collections.keep_deleted_seconds : 0;
}

reply<precondition_op> drop_archived_snapshots(context& c, std::string name, precondition_op archived,
                                               std::uint64_t& freed) {
  const auto reader = co_await c.db.open_catalog(c.scope, name);
  if (!reader || !(*reader)->record().spread) co_return archived;
  const auto own = co_await list_snapshots(c, **reader);
  if (!own) co_return own.error();
  const auto saved = co_await archived_snapshots(c, name);
  if (!saved) co_return saved.error();
  for (const auto& one : *saved) {
    const auto& id = one.snapshot.id;
    if (std::ranges::count(*own, id, &snapshot_record::id) == 0) continue;
    auto command = command_of(c, delete_snapshot_op{id}, id);
    const auto done = co_await c.db.write(c.scope, name, std::move(command));
    if (!done) co_return done.error();
    freed += done->bytes_freed;
  }
  co_return precondition_op{};
}

reply<std::vector<deleted_collection>> list_deleted_collections(context& c) {
  auto all = co_await c.db.list_deleted(c.scope);
  if (!all) co_return all;
  std::erase_if(*all, [&c](const deleted_collection& one) { return !c.scope.may_use(one.record.config.name); });
  std::ranges::reverse(*all);
  co_return all;
}

reply<write_outcome> restore_collection(context& c, std::string name, collection_id id, std::string new_name) {
  name = c.scope.bare_name(name);
  if (c.checks.adviser() != nullptr) {
    const auto all = co_await list_deleted_collections(c);
    if (!all) co_return all.error();
    const auto found = std::ranges::find_if(*all, [&](const deleted_collection& one) {
      return one.record.config.name == name && (id == collection_id{} || one.record.id == id);
    });
    // None: apply says so, or repeats the outcome of this request's first attempt.
    if (found != all->end()) {
      const auto may = co_await may_add_collection(c, found->points);
      if (!may) co_return may.error();
    }
  }
  if (new_name.empty()) new_name = name;
  deleted_collection_op op{deleted_collection_op::action::restore, std::move(name), id, std::move(new_name)};
  co_return co_await change_deleted(c, std::move(op));
}

reply<std::size_t> purge_collections(context& c, std::string name, collection_id id) {
  deleted_collection_op op{deleted_collection_op::action::purge, c.scope.bare_name(name), id};
  const auto done = co_await change_deleted(c, std::move(op));
  if (!done) co_return done.error();
  co_return done->items.size();
}

}  // namespace waggle::ops
