// The node among others: founding a cluster or joining one, the inter-node listener, whom it knows.
#include <pthread.h>
#include <signal.h>

#include <fstream>

#include "actors/cluster/handover_gate.hpp"
#include "actors/graph/tenant_graph.hpp"
#include "actors/protocol/write_concern.hpp"
#include "base/log.hpp"
#include "cluster/control/copied_state.hpp"
#include "config/values.hpp"
#include "net/peers/bootstrap_listener.hpp"
#include "net/peers/join.hpp"
#include "tools/waggled/node.hpp"

namespace waggle {
namespace {
constexpr int join_patience_ms = 120'000;

constexpr std::string_view removed_mark = "removed";

std::string address_of(const cluster_settings& cluster) {
  return cluster.advertise.empty() ? cluster.host + ":" + std::to_string(cluster.port) : cluster.advertise;
}

http_options peer_options(const settings& config, std::shared_ptr<boost::asio::ssl::context> tls) {
  const auto& cluster = config.cluster;
  http_options options;
  options.tls_context = std::move(tls);
  options.host = cluster.host;
  options.port = cluster.port;
  // Who the client is, another node says. Its address was checked there.
  options.site.forwarding.trusted_proxies = {*ip_network::parse("0.0.0.0/0"), *ip_network::parse("::/0")};
  options.site.forwarding.header = peer_wire::client_header;
  options.body_bytes_max = limits::log_entry_bytes_max + (std::size_t{16} << 20);
  options.compress_bytes_min = options.body_bytes_max;
  options.streams_max = config.limits.streams_max;
  options.request_timeout_ms = config.server.request_timeout_ms;
  return options;
}

result<peer_card> create_cluster(const settings& config, const std::filesystem::path& directory) {
  auto card = first_card();
  if (!card) return card;
  const bool one = std::filesystem::exists(directory / "kv") || config.tenancy.isolation == "storage";
  card->groups = {one ? 1 : config.cluster.groups, true};
  if (auto kept = save_card(directory, *card); !kept) return kept.error();
  return card;
}

result<peer_card> join_with_token(const cluster_settings& cluster, newcomer self, const std::filesystem::path& directory) {
  auto token = read_secret_file(cluster.join_token_file);
  if (!token) {
    failure f(ec::io_error, "cluster.join_token_file: " + token.error().message);
    f.log_text = f.message;
    return f;
  }
  self.token = std::move(*token);
  return join_cluster(cluster.peers, self, directory, join_patience_ms, told_to_stop);
}

result<peer_card> join_with_secret(const settings& config, const newcomer& self, const std::filesystem::path& directory) {
  const auto& cluster = config.cluster;
  bootstrap_listener waiting({self.address, cluster.peers.front()}, self.token);
  if (auto listening = waiting.start(cluster.host, cluster.port); !listening) return listening.error();
  auto joined = join_or_bootstrap(cluster.peers, self, directory, join_patience_ms, told_to_stop);
  if (!joined) return joined.error();
  if (*joined) return std::move(**joined);
  log_event(log_level::info, "cluster", "creating the cluster: no node in cluster.peers has data", {{"nodes", cluster.peers.size()}});
  return create_cluster(config, directory);
}
}  // namespace

/// Before the store is opened: a node that joins must begin with an empty one.
result<void> node::find_company() {
  const auto directory = std::filesystem::path(config_.data_dir) / "_node";
  std::error_code failed;
  std::filesystem::create_directories(directory, failed);
  if (auto adopted = adopt_copied_state(config_.data_dir); !adopted) return adopted;
  auto known = load_card(directory);
  if (!known) return known.error();
  if (std::filesystem::exists(directory / removed_mark)) {
    failure f(ec::conflict, "this node was removed from its cluster: to join again, start it with an empty data directory");
    f.log_text = f.message;
    return f;
  }
  const auto& cluster = config_.cluster;
  if (*known) {
    card_ = std::move(**known);
    if (card_->peers.empty() && !cluster.peers.empty() && join_token_.empty())
      log_event(log_level::warn, "cluster", "cluster.peers is not used: this node has founded a cluster. To join another one it needs an empty data directory");
  } else if (!cluster.peers.empty()) {
    if (std::filesystem::exists(directory / "kv")) {
      failure f(ec::conflict, "data_dir has data, so it can't join a cluster: start with an empty one, or without cluster.peers");
      f.log_text = f.message;
      return f;
    }
    const newcomer self{join_token_, state_.node_id, address_of(cluster), state_.version, mode_of(config_)};
    log_event(log_level::info, "cluster", "joining", {{"peers", cluster.peers.front()}, {"address", self.address}});
    auto joined = cluster.join_token_file.empty() ? join_with_secret(config_, self, directory) : join_with_token(cluster, self, directory);
    if (!joined) return joined.error();
    card_ = std::move(*joined);
  } else if (cluster.has_listener) {
    auto first = create_cluster(config_, directory);
    if (!first) return first.error();
    card_ = std::move(*first);
  }
  if (card_) known_.members.hear_of(card_->peers);
  return {};
}

/// From now on the others' cores are heard. Clients' requests come later, when there is somebody to answer them.
result<void> node::hear_peers() {
  if (!card_) return {};
  cluster_->warm = std::make_unique<warm_replicas>(warm_replicas::parts{*services_, *groups_, *cluster_->rpc, *data_->grants, directory_, metrics_,
                                                                        config_.cluster.copy_bytes_per_second,
                                                                        1'000'000 * config_.cluster.handover_wait_seconds});
  cluster_->repair = std::make_unique<vector_repair>(*runtime_, *kv_, *groups_, cluster_->rpc.get());
  auto exchange = [this](group_id group) {
    return tenancy_->keeper->exchange_state(group, [this, group] {
      auto adopted = adopt_copied_group(*kv_, config_.data_dir, group, groups_->hashed(), [this] { return state_.draining.load(); });
      cluster_->warm->rescan();
      return adopted;
    });
  };
  cluster_->snapshots = std::make_unique<state_copy>(*runtime_, *cluster_->rpc, groups_->hashed(), std::filesystem::path(config_.data_dir) / "_node",
                                         config_.cluster.copy_bytes_per_second, std::move(exchange),
                                         [this, main = pthread_self()] {
                                           wants_restart_ = true;
                                           pthread_kill(main, SIGUSR2);
                                         },
                                         metrics_);
  cluster_->rpc->give_copies(*cluster_->snapshots);
  cluster_->listener = std::make_unique<peer_door>(*runtime_, *groups_, *cluster_->rpc, *cluster_->trust, *cluster_->snapshots, metrics_);
  auto tls = cluster_->trust->context();
  if (!tls) return tls.error();
  cluster_->server = std::make_unique<http_server>(peer_options(config_, std::move(*tls)), contexts(), *cluster_->listener);
  for (const auto space : {moves_space, members_space, join_tokens_space, placement_space, comparisons_space, audit_heads_space}) {
    auto stored = data_->records->read(space);
    if (!stored) return stored.error();
    known_.moves->take(*stored, true);
    known_.members.take(*stored);
    known_.placements.take(*stored);
    known_.comparisons.take(*stored);
    known_.audit_ends.take(*stored);
  }
  const auto own = known_.members.find(card_->member);
  if (own && own->version > 0 && !config_.cluster.says_where && own->member.address != address_of(config_.cluster)) {
    failure f(ec::conflict, "cluster.listen is not set, and the other nodes reach this one at " + own->member.address);
    f.log_text = f.message;
    return f;
  }
  const std::int64_t doubt_us = 2000 * std::int64_t{config_.cluster.election_timeout_ms};
  // Until its record has a longer time, the others wait for this node only as long as before.
  const auto stated_us = own && own->member.doubt_us > 0 ? own->member.doubt_us : doubt_us;
  cluster_->forwarder = std::make_unique<request_forwarder>(*groups_, *cluster_->rpc, std::min(doubt_us, stated_us));
  state_.has_leader = [this] { return cluster_->forwarder->has_leader(); };
  const auto handovers = std::make_shared<handover_gate>(*groups_, *data_->jobs, std::chrono::seconds(config_.cluster.handover_wait_seconds));
  const membership::parts as_member{*runtime_, *groups_, *data_->records, known_.members, known_.placements, *cluster_->rpc, clock_,
                                    std::filesystem::path(config_.data_dir) / "_node", card_->identity, state_.node_id,
                                    address_of(config_.cluster), state_.version, doubt_us, config_.cluster.replication_factor,
                                    [this] {
                                      static_cast<void>(write_file(std::filesystem::path(config_.data_dir) / "_node" / removed_mark, "\n"));
                                      state_.ready = false;
                                      cluster_->forwarder->close();
                                      log_event(log_level::error, "cluster", "this node was removed from its cluster and no longer serves requests");
                                    },
                                    [this, doubt_us] { cluster_->forwarder->set_doubt_us(doubt_us); }, *cluster_->warm, join_token_, handovers,
                                    config_.cluster.zone};
  auto drop = [this](group_id group) {
    const auto is_at_home = [this, group](const tenant_id& tenant) { return groups_->home_of(tenant).id == group; };
    auto how = [this, group, is_at_home] {
      auto dropped = drop_group(*kv_, config_.data_dir, group, groups_->hashed(), is_at_home);
      if (dropped) log_event(log_level::info, "cluster", "a replication group has moved to other nodes; its data is deleted here", {{"shard", group.value}});
      return dropped;
    };
    return tenancy_->keeper->exchange_state(group, std::move(how), true);
  };
  // Who only waits for news is no work.
  auto has_requests = [&ledgers = data_->usage->ledgers](const tenant_id& tenant) {
    return ledgers.in_flight(tenant, activity::request) > ledgers.in_flight(tenant, activity::listener);
  };
  auto end_transactions = [graphs = services_->graphs](const tenant_id& tenant) {
    for (const auto& graph : graphs->list())
      if (graph->owner() == tenant) graph->interrupt();
  };
  const move_witness::parts in_moves{*runtime_, *kv_, *groups_, *known_.moves, *cluster_->snapshots, directory_, card_->member, has_requests, *cluster_->warm,
                                     end_transactions, *handovers};
  cluster_->controller = std::make_unique<cluster_controller>(
      cluster_controller::parts{as_member, in_moves, *data_->entries, *data_->roll, metrics_, 1'000'000 * config_.cluster.replace_after_seconds, std::move(drop)});
  auto& members = cluster_->controller->members;
  cluster_->listener->answer_about_moves([this](std::uint64_t, std::string question) { return cluster_->controller->witness.answer(std::move(question)); });
  cluster_->comparison.reset(new state_comparison({*runtime_, members, *data_->records, known_.comparisons, *cluster_->snapshots, *kv_, clock_,
                                          1'000'000 * config_.cluster.compare_after_seconds, metrics_}));
  cluster_->listener->answer_about_damage([this](std::uint64_t, const std::string&) { return tenancy_->damage->describe(); });
  cluster_->listener->answer_about_costs([this](std::uint64_t, std::string question) { return tenancy_->costs->answer(std::move(question)); });
  cluster_->listener->answer_about_usage([this](std::uint64_t, std::string question) { return data_->usage->archive.answer(std::move(question)); });
  cluster_->listener->answer_about_segments([this](std::uint64_t from, std::string question) {
    if (question[0] == scrubber::call) return tenancy_->scrubs->answer(std::move(question));
    return question[0] == vector_repair::call ? cluster_->repair->answer(std::move(question)) : cluster_->warm->answer(from, std::move(question));
  });
  open_spread();
  data_->records->when_written([&members](std::uint64_t index) { return members.spread(index); });
  state_.members = &members;
  services_->replicas_of = [this](const tenant_id& owner) { return copies_of(*groups_->home_of(owner).status); };
  log_event(log_level::info, "cluster", "this node is one of a cluster",
            {{"member", card_->member}, {"address", address_of(config_.cluster)}});
  return cluster_->server->start();
}

void node::close_peers() {
  tenancy_->keeper->stop();  // it installs snapshots even before it is started
  if (cluster_->snapshots) cluster_->snapshots->stop();
  if (cluster_->server) cluster_->server->stop();
  if (cluster_->sharding) cluster_->sharding->stop();
}

}  // namespace waggle
