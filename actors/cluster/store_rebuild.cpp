#include "actors/cluster/store_rebuild.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>

#include "actors/protocol/peer_wire.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/clock.hpp"
#include "cluster/control/added_groups.hpp"
#include "cluster/control/copied_state.hpp"
#include "storage/apply/residence.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/log/entry_codec.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {

/// An entry that changes nothing.
std::string barrier_proposal(group_id group) {
  log_entry entry;
  entry.time_ms = system_clock().unix_ms();
  entry.parts.emplace_back().ops.emplace_back(count_reads_op{});
  return peer_wire::write_proposal(group, {tenant_id{}, std::make_shared<std::string>(encode_entry(entry)), false});
}

/// Returns the number of added groups that the snapshot knows of; only that of group 0 has any.
result<std::uint32_t> inspect_snapshot(const std::filesystem::path& node_directory, group_id group) {
  kv_store::options options;
  options.directory = incoming_state(node_directory, group);
  const auto copy = kv_store::open(options);
  if (!copy) return copy.error();
  // During a move both groups have the tenant's keys, and only the old store knew which of them this node follows.
  const auto tenants = residences::read(**copy, nullptr, group);
  if (!tenants) return tenants.error();
  if (tenants->any_open()) return failure(ec::not_ready, "a tenant is being moved");
  const auto added = read_added_groups(**copy);
  if (!added) return added.error();
  return static_cast<std::uint32_t>(added->size());
}

}  // namespace

boost::asio::awaitable<result<store_rebuild::barrier>> store_rebuild::commit_barrier(group_id group) {
  constexpr std::chrono::milliseconds pause{200};
  constexpr int call_ms_max = 5000;
  for (const auto until = std::chrono::steady_clock::now() + with_.patience;
       std::chrono::steady_clock::now() < until;) {
    for (const auto peer : with_.peers) {
      auto asking = with_.rpc.call(peer, "propose", barrier_proposal(group), call_ms_max);
      const auto reply = co_await std::move(asking);
      if (!reply) continue;
      const auto outcome = peer_wire::read_outcome(*reply);
      if (outcome && outcome->index.value > 0) co_return barrier{peer, outcome->index.value};
    }
    const bool goes_on = co_await with_.tasks.sleep(pause);
    if (!goes_on) co_return failure(ec::shutting_down);
  }
  co_return failure(ec::no_quorum,
                    "replication group " + std::to_string(group.value) + " has no quorum without this node");
}

boost::asio::awaitable<result<fetched_group>> store_rebuild::fetch(group_id group) {
  const auto committed = co_await commit_barrier(group);
  if (!committed) co_return committed.error();
  // The leader's store may be damaged too.
  auto sources = with_.peers;
  std::iter_swap(sources.begin(), std::ranges::find(sources, committed->leader));
  std::string why;
  for (const auto source : sources) {
    fetched_group found{group};
    const state_copy::position_check is_wanted = [&](std::string_view key, std::string_view value) {
      found = read_log_position(group, key, value, with_.rpc.self(), committed->index);
      return found.is_member;
    };
    auto copying = with_.snapshots.copy(source, group, false, &is_wanted);
    const auto copied = co_await std::move(copying);
    if (found.term > 0 && (copied || !found.is_member)) co_return found;
    if (!copied && why.empty()) why = copied.error().log_text + copied.error().message;
  }
  co_return failure(ec::not_ready, "no replica sent a snapshot of group " + std::to_string(group.value) + ": " + why);
}

boost::asio::awaitable<result<std::vector<fetched_group>>> store_rebuild::fetch_all() {
  std::vector<fetched_group> groups;
  for (std::uint32_t number = 0, count = with_.hashed_groups.count; number < count; ++number) {
    const auto one = co_await fetch(group_id(number));
    if (!one) co_return one.error();
    groups.push_back(*one);
    if (number > 0 && !one->is_member) continue;
    if (!one->is_member) co_return failure(ec::conflict, "this node is no longer a member of its cluster");
    auto read = [this, number] { return inspect_snapshot(with_.node_directory, group_id(number)); };
    const auto added = co_await run_blocking(with_.rt, read);
    if (!added) co_return added.error();
    count += *added;
  }
  co_return groups;
}

}  // namespace waggle
