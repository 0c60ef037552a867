#include "actors/transfer/source_removal.hpp"

#include "actors/runtime/jobs.hpp"
#include "storage/apply/preconditions.hpp"
#include "storage/format_gate.hpp"
#include "storage/log/operation.hpp"

namespace waggle {

result<void> check_has_no_snapshots(const kv_store& kv, const tenant_context& owner, const std::string& name) {
  const auto seen = observe_collection(write_overlay(kv), tenant_keyspace(owner), name);
  if (!seen) return seen.error();
  if (seen->unchanged.snapshots.empty()) return {};
  return failure(ec::conflict, "Collection '" + name +
                                   "' has snapshots, which cannot change owner; delete them, or clone the tenant and "
                                   "then delete the collection, which keeps them");
}

boost::asio::awaitable<result<void>> remove_source(const node_services& node, tenant_entries& entries,
                                                   tenant_context owner, collection_record source,
                                                   std::optional<std::uint64_t> last_seqs) {
  std::vector<shard_ops> parts(1);
  auto& ops = parts.front().ops;
  // Apply takes no precondition on the graph, which has no snapshots either.
  if (node.all_speak(format_gate::release_0_3) && !source.config.is_graph()) {
    ops.emplace_back(precondition_op{});
  } else {
    auto check = [&] { return check_has_no_snapshots(node.kv, owner, source.config.name); };
    const auto none = co_await run_blocking(node.rt, check);
    if (!none) co_return none.error().code == ec::conflict ? failure(ec::precondition_failed) : none.error();
  }
  if (last_seqs)
    ops.emplace_back(delete_unchanged_op{*last_seqs});
  else
    ops.emplace_back(delete_collection_op{});
  const auto removed = co_await entries.enter(owner.tenant(), source.id, std::move(parts), false);
  if (!removed) co_return removed.error();
  co_return result<void>();
}

}  // namespace waggle
