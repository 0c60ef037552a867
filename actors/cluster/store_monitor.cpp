#include "actors/cluster/store_monitor.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <string>

#include "actors/runtime/jobs.hpp"
#include "base/log.hpp"
#include "cluster/control/store_replacement.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/kv/store_damage.hpp"

namespace waggle {

void store_monitor::start() {
  tasks_.supervise([this] { return save_peers(); });
  tasks_.every(std::chrono::seconds(1), [this] { return restart_when_damaged(); });
}

task_group::task store_monitor::save_peers() {
  std::vector<cluster_member> saved;
  for (bool goes_on = true; goes_on;) {
    const auto members = with_.members.all();
    if (members != saved) {
      std::vector<peer_address> peers;
      for (const auto& m : members)
        if (!m.removed && m.id != with_.rpc.self()) peers.push_back({m.id, m.address, m.certificate});
      auto save = [&] { return save_known_peers(with_.node_directory, peers); };
      const auto written = co_await run_blocking(with_.rt, save);
      if (written) saved = members;
    }
    auto changed = [&] { return with_.members.all() != members; };
    auto waiting = tasks_.wait(with_.groups.control().status->role_changed, changed, std::chrono::seconds(1));
    goes_on = co_await std::move(waiting);
  }
}

boost::asio::awaitable<bool> store_monitor::others_have_quorum() {
  constexpr int call_ms_max = 2000;
  std::set<std::uint64_t> ready;
  const auto nodes = with_.members.all();
  for (const auto& m : nodes) {
    if (m.removed || m.id == with_.rpc.self()) continue;
    auto asking = with_.rpc.call(m.id, "ready", std::string(), call_ms_max);
    const auto reply = co_await std::move(asking);
    if (reply) ready.insert(m.id);
  }
  const auto has_quorum = [&ready](const group_set::group& group) {
    const auto members = group.status->members();
    const auto up = std::ranges::count_if(members, [&ready](const auto& m) { return m.votes && ready.contains(m.id); });
    return members.empty() || 2 * up > std::ranges::count_if(members, &group_member::votes);
  };
  co_return !ready.empty() && std::ranges::all_of(with_.groups, has_quorum);
}

task_group::task store_monitor::restart_when_damaged() {
  if (known_store_damage(with_.kv.damage()).empty()) co_return;
  // Members that find damage at the same time leave one after the other.
  const auto turn = std::ranges::count_if(with_.members.all(),
                                          [this](const auto& m) { return !m.removed && m.id < with_.rpc.self(); });
  const std::chrono::seconds delay(2 * turn + (with_.rebuild_failed ? 60 : 0));
  const bool goes_on = co_await tasks_.sleep(delay);
  const auto why = known_store_damage(with_.kv.damage());
  if (!goes_on || why.empty()) co_return;
  const bool dispensable = co_await others_have_quorum();
  if (!dispensable) co_return;
  auto request = [&] { return request_store_rebuild(with_.node_directory, why); };
  const auto requested = co_await run_blocking(with_.rt, request);
  if (!requested || tasks_.cancelled()) co_return;
  log_event(log_level::warn, "cluster", "restarting to rebuild the store from the other nodes", {{"why", why}});
  tasks_.cancel();
  with_.restart();
}

}  // namespace waggle
