// How a node heals itself: vectors from other replicas, and a damaged store by a rebuild (ADR 0090).
#include <dirent.h>
#include <pthread.h>
#include <sys/file.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <future>

#include "actors/cluster/store_monitor.hpp"
#include "actors/cluster/store_rebuild.hpp"
#include "base/log.hpp"
#include "storage/kv/store_damage.hpp"
#include "tools/waggled/node.hpp"

namespace waggle {
namespace {
using fetched_groups = result<std::vector<fetched_group>>;

task_group::task fetch_into(store_rebuild& rebuild, std::promise<fetched_groups> outcome) {
  auto fetched = co_await rebuild.fetch_all();
  outcome.set_value(std::move(fetched));
}

/// On a runtime of its own, because the node's needs a store.
result<void> rebuild_from(const std::vector<peer_address>& peers, const peer_card& card, const settings& config) {
  const auto directory = std::filesystem::path(config.data_dir) / "_node";
  metric_registry metrics;
  member_book members;
  members.hear_of(peers);
  const peer_trust trust(card, members, metrics);
  auto tls = trust.context();
  if (!tls) return tls.error();
  runtime_options options;
  options.workers = 1;
  runtime rt(options);
  std::unique_ptr<liveness_server> liveness;
  if (const auto& address = config.server.liveness_listen; !address.empty())
    if (auto served = liveness_server::start(rt.context(0), address, [] { return false; }))
      liveness = std::move(*served);
  peer_lines rpc(rt, members, card.member, mode_of(config), std::move(*tls), metrics);
  state_copy snapshots(rt, rpc, card.groups, directory, config.cluster.copy_bytes_per_second, nullptr, nullptr,
                       metrics);
  const task_group tasks(rt, "store_rebuild");
  std::vector<std::uint64_t> ids;
  for (const auto& peer : peers)
    if (peer.member != card.member) ids.push_back(peer.member);
  const std::chrono::milliseconds patience(15'000 + 5 * config.cluster.election_timeout_ms);
  store_rebuild rebuild({rt, rpc, ids, snapshots, tasks, directory, card.groups, patience});
  std::promise<fetched_groups> outcome;
  auto future = outcome.get_future();
  tasks.spawn(fetch_into(rebuild, std::move(outcome)));
  while (future.wait_for(std::chrono::milliseconds(50)) != std::future_status::ready && !told_to_stop()) continue;
  fetched_groups fetched = failure(ec::shutting_down, "the node was told to stop");
  try {
    if (!told_to_stop()) fetched = future.get();
  } catch (const std::future_error&) {
    fetched = failure::internal("the transfer threw an exception");
  }
  auto replaced = fetched ? replace_store(config.data_dir, card, *fetched) : result<void>(fetched.error());
  tasks.cancel();
  snapshots.stop();
  liveness.reset();
  static_cast<void>(rt.stop());
  rt.drop_coroutines();
  return replaced;
}
}  // namespace

result<void> node::rebuild_store() {
  const auto directory = std::filesystem::path(config_.data_dir) / "_node";
  // During a rebuild, no open store keeps a second process out.
  const std::unique_ptr<DIR, int (*)(DIR*)> locked(::opendir(directory.c_str()), &::closedir);
  if (locked && ::flock(::dirfd(locked.get()), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK)
    return failure(ec::not_ready, "data_dir '" + config_.data_dir + "' is already in use by another process");
  if (!take_store_rebuild_request(directory) && !is_store_lost(directory)) return {};
  const auto card = load_card(directory);
  if (!card) return card.error();
  auto peers = load_known_peers(directory);
  if (peers.empty() && *card) peers = (*card)->peers;
  result<void> rebuilt = failure(ec::no_quorum, "this node knows of no other");
  if (*card && !peers.empty()) {
    log_event(log_level::warn, "cluster", "rebuilding the store from the other nodes");
    rebuilt = discard_fetched_snapshots(directory);
    if (rebuilt) rebuilt = rebuild_from(peers, **card, config_);
    if (!rebuilt) static_cast<void>(discard_fetched_snapshots(directory));
  }
  rebuild_succeeded_ = rebuilt.has_value();
  if (rebuilt) {
    log_event(log_level::warn, "cluster", "the store was rebuilt from the other nodes");
    return {};
  }
  const auto& why = rebuilt.error();
  log_event(log_level::error, "cluster", "the store could not be rebuilt",
            {{"why", why.log_text.empty() ? why.message : why.log_text}});
  if (!is_store_lost(directory)) return {};
  return explain_unopened_store(directory / "kv",
                                failure::internal("CURRENT is missing, or a rebuild was interrupted"));
}

result<void> node::start_repairs() {
  if (!card_) cluster_->repair = std::make_unique<vector_repair>(*runtime_, *kv_, *groups_, nullptr);
  cluster_->repair->start();
  if (!card_) return {};
  auto restart = [this, main = pthread_self()] {
    wants_restart_ = true;
    pthread_kill(main, SIGUSR2);
  };
  cluster_->store_health = std::make_unique<store_monitor>(
      store_monitor::parts{*runtime_, *kv_, *groups_, known_.members, *cluster_->rpc,
                           std::filesystem::path(config_.data_dir) / "_node", rebuild_succeeded_ == false, restart});
  cluster_->store_health->start();
  return {};
}

void node::stop_repairs() {
  cluster_->repair->stop();
  if (cluster_->store_health) cluster_->store_health->stop();
}

failure node::after_failed_start(failure why) {
  if (const auto damage = kv_ ? known_store_damage(kv_->damage()) : std::string(); !damage.empty()) {
    why.reason = failure_reason::store_damaged;
    why.log_text = (why.log_text.empty() ? why.message : why.log_text) + ": " + damage;
  }
  const auto directory = std::filesystem::path(config_.data_dir) / "_node";
  // Some steps read the store before the node owns it.
  if (why.reason != failure_reason::store_damaged && is_file_damage(why) &&
      why.log_text.find("_node/kv/") != std::string::npos)
    why = explain_unopened_store(directory / "kv", why);
  if (why.reason != failure_reason::store_damaged || rebuild_succeeded_.has_value() || told_to_stop()) return why;
  if (const auto card = load_card(directory); card && *card && request_store_rebuild(directory, why.log_text)) {
    log_event(log_level::error, "cluster", "restarting to rebuild the store from the other nodes",
              {{"why", why.log_text}});
    wants_restart_ = true;
  }
  return why;
}

}  // namespace waggle
