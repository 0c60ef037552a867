#include "tools/waggled/older_peers.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_future.hpp>
#include <filesystem>
#include <future>
#include <map>
#include <string>

#include "actors/client/node_records.hpp"
#include "cluster/control/upgrade_state.hpp"
#include "net/peers/peer_lines.hpp"
#include "net/peers/peer_trust.hpp"
#include "storage/format_gate.hpp"
#include "storage/kv/kv_store.hpp"
#include "tools/waggled/node.hpp"

namespace waggle {
namespace {

/// Returns the recorded version, or 0. A store that cannot be read is left to the steps that repair it.
std::uint32_t read_stored_cluster(const std::filesystem::path& store, member_book& members) {
  kv_store::options options;
  options.directory = store;
  options.read_only = true;
  const auto kv = kv_store::open(options);
  if (!kv) return 0;
  if (const auto stored = node_records::read(**kv, members_space)) members.take(*stored);
  const auto upgrade = node_records::read(**kv, upgrade_space);
  if (!upgrade || upgrade->empty()) return 0;
  const auto state = decode_upgrade_state(upgrade->front().value.value_or(""));
  return state ? state->active : 0;
}

/// A stopped peer is no obstacle. One that runs and refuses the question may be of any release.
boost::asio::awaitable<std::uint32_t> running_version(peer_rpc& rpc, std::uint64_t peer) {
  const auto speaks = co_await rpc.ask_version(peer);
  if (speaks) co_return *speaks;
  co_return speaks.error().code == ec::not_ready ? 0 : format_gate::newest;
}

/// On a runtime of its own, because the node's needs a store that is open for writing.
result<void> check_peer_versions(const settings& config, const peer_card& card, const member_book& members) {
  metric_registry metrics;
  const peer_trust trust(card, members, metrics);
  auto tls = trust.context();
  if (!tls) return tls.error();
  runtime_options options;
  options.workers = 1;
  runtime rt(options);
  peer_lines rpc(rt, members, card.member, mode_of(config), std::move(*tls), metrics);
  std::map<std::uint64_t, std::future<std::uint32_t>> versions;
  for (const auto& member : members.all())
    if (!member.removed && member.id != card.member)
      versions[member.id] =
          boost::asio::co_spawn(rt.context(0), running_version(rpc, member.id), boost::asio::use_future);
  result<void> verdict;
  for (auto& [id, version] : versions)
    if (version.get() < format_gate::newest && verdict)
      verdict = format_gate::too_old(ec::conflict, "The data directory is unchanged. Node " + std::to_string(id));
  static_cast<void>(rt.stop());
  rt.drop_coroutines();
  return verdict;
}

}  // namespace

result<void> check_cluster_is_stopped(const settings& config) {
  const auto directory = std::filesystem::path(config.data_dir) / "_node";
  const auto card = load_card(directory);
  if (!card) return card.error();
  std::error_code missing;
  if (!*card || !std::filesystem::exists(directory / "kv", missing)) return {};
  member_book members;
  members.hear_of((*card)->peers);
  if (read_stored_cluster(directory / "kv", members) >= format_gate::oldest) return {};
  return check_peer_versions(config, **card, members);
}

}  // namespace waggle
