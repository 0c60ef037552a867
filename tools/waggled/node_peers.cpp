// The node among others: founding a cluster or joining one, the inter-node listener, whom it knows.
#include <pthread.h>
#include <signal.h>

#include <fstream>

#include "base/log.hpp"
#include "cluster/control/copied_state.hpp"
#include "config/values.hpp"
#include "net/peers/join.hpp"
#include "actors/protocol/peer_wire.hpp"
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
    if (card_->peers.empty() && !cluster.peers.empty())
      log_event(log_level::warn, "cluster", "cluster.peers is not used: this node has founded a cluster. To join another one it needs an empty data directory");
  } else if (!cluster.peers.empty()) {
    if (std::filesystem::exists(directory / "kv")) {
      failure f(ec::conflict, "data_dir has data, so it can't join a cluster: start with an empty one, or without cluster.peers");
      f.log_text = f.message;
      return f;
    }
    newcomer self{{}, state_.node_id, address_of(cluster), state_.version, mode_of(config_)};
    auto token = read_secret_file(cluster.join_token_file);
    if (!token) {
      failure f(ec::io_error, "cluster.join_token_file: " + token.error().message);
      f.log_text = f.message;
      return f;
    }
    self.token = std::move(*token);
    log_event(log_level::info, "cluster", "joining", {{"peers", cluster.peers.front()}, {"address", self.address}});
    auto joined = join_cluster(cluster.peers, self, directory, join_patience_ms, told_to_stop);
    if (!joined) return joined.error();
    card_ = std::move(*joined);
  } else if (cluster.has_listener) {
    auto first = first_card();
    if (!first) return first.error();
    card_ = std::move(*first);
    const bool one = std::filesystem::exists(directory / "kv") || config_.tenancy.isolation == "storage";
    card_->groups = one ? 1 : cluster.groups;
    if (auto kept = save_card(directory, *card_); !kept) return kept;
  }
  if (card_) members_.hear_of(card_->peers);
  return {};
}

/// From now on the others' cores are heard. Clients' requests come later, when there is somebody to answer them.
result<void> node::hear_peers(tenant_directory_actor directory) {
  auto exchange = [this](group_id group) {
    return keeper_->exchange_state(group, [this, group] {
      return adopt_copied_group(*kv_, config_.data_dir, group, groups_->size(), [this] { return state_.draining.load(); });
    });
  };
  copies_ = std::make_unique<state_copy>(*runtime_, *lines_, groups_->size(), std::filesystem::path(config_.data_dir) / "_node",
                                         config_.cluster.copy_bytes_per_second, std::move(exchange),
                                         [this, main = pthread_self()] {
                                           wants_restart_ = true;
                                           pthread_kill(main, SIGUSR2);
                                         },
                                         metrics_);
  lines_->give_copies(*copies_);
  peer_door_ = std::make_unique<peer_door>(*runtime_, *groups_, mode_of(config_), *trust_, *copies_, metrics_);
  auto tls = trust_->context();
  if (!tls) return tls.error();
  peer_server_ = std::make_unique<http_server>(peer_options(config_, std::move(*tls)), contexts(), *peer_door_);
  for (const auto space : {moves_space, members_space, join_tokens_space, placement_space, comparisons_space, audit_heads_space}) {
    auto stored = records_->read(space);
    if (!stored) return stored.error();
    moves_->take(*stored, true);
    members_.take(*stored);
    placements_.take(*stored);
    comparisons_.take(*stored);
    audit_heads_.take(*stored);
  }
  const auto own = members_.find(card_->member);
  if (own && own->version > 0 && !config_.cluster.says_where && own->member.address != address_of(config_.cluster)) {
    failure f(ec::conflict, "cluster.listen is not set, and the other nodes reach this one at " + own->member.address);
    f.log_text = f.message;
    return f;
  }
  const std::int64_t doubt_us = 2000 * std::int64_t{config_.cluster.election_timeout_ms};
  // Until its record has a longer time, the others wait for this node only as long as before.
  const auto stated_us = own && own->member.doubt_us > 0 ? own->member.doubt_us : doubt_us;
  forwarder_ = std::make_unique<request_forwarder>(*groups_, *lines_, std::min(doubt_us, stated_us));
  state_.has_leader = [this] { return forwarder_->has_leader(); };
  membership_.reset(new membership({*runtime_, *groups_, *records_, members_, placements_, *lines_, clock_,
                                    std::filesystem::path(config_.data_dir) / "_node", card_->identity, state_.node_id,
                                    address_of(config_.cluster), state_.version, doubt_us, config_.cluster.replication_factor,
                                    [this] {
                                      std::ofstream(std::filesystem::path(config_.data_dir) / "_node" / removed_mark) << "\n";
                                      state_.ready = false;
                                      forwarder_->close();
                                      log_event(log_level::error, "cluster", "this node was removed from its cluster; it answers nobody any more");
                                    },
                                    [this, doubt_us] { forwarder_->set_doubt_us(doubt_us); }}));
  auto drop = [this](group_id group) {
    const auto is_at_home = [this, group](const tenant_id& tenant) { return groups_->home_of(tenant).id == group; };
    auto how = [this, group, is_at_home] {
      auto dropped = drop_group(*kv_, config_.data_dir, group, groups_->size(), is_at_home);
      if (dropped) log_event(log_level::info, "cluster", "other nodes have the shard: its data are deleted here", {{"shard", group.value}});
      return dropped;
    };
    return keeper_->exchange_state(group, std::move(how), true);
  };
  placer_.reset(new placer({*runtime_, *membership_, *records_, placements_, *moves_, clock_,
                            1'000'000 * config_.cluster.replace_after_seconds, std::move(drop)}));
  // Who only waits for news is no work.
  auto has_requests = [this](const tenant_id& tenant) { return tenants_->gates.inside(tenant) > tenants_->listeners.inside(tenant); };
  move_witness_.reset(new move_witness({*runtime_, *kv_, *groups_, *moves_, *copies_, std::move(directory), card_->member, has_requests}));
  peer_door_->answer_about_moves([this](std::uint64_t, std::string question) { return move_witness_->answer(std::move(question)); });
  mover_.reset(new tenant_mover({*runtime_, *membership_, *ledger_, *records_, placements_, *placer_, *moves_, *move_witness_, clock_, metrics_}));
  comparison_.reset(new state_comparison({*runtime_, *membership_, *records_, comparisons_, *copies_, *kv_, clock_,
                                          1'000'000 * config_.cluster.compare_after_seconds, metrics_}));
  open_spread();
  records_->when_written([this](std::uint64_t index) { return membership_->spread(index); });
  state_.forwarder = forwarder_.get();
  state_.members = membership_.get();
  state_.places = placer_.get();
  state_.mover = mover_.get();
  state_.audit_ends = &audit_heads_;
  state_.states = comparison_.get();
  state_.all_tenants = static_cast<cluster_roll*>(roll_.get());
  log_event(log_level::info, "cluster", "this node is one of a cluster",
            {{"member", card_->member}, {"address", address_of(config_.cluster)}});
  return peer_server_->start();
}

void node::start_audit_witness() {
  audit_witness_.reset(new audit_witness({*runtime_, *records_, audit_heads_, clock_, card_->member, config_.audit.dir, config_.audit.retain_days,
                                          [log = audit_log_.get()] { return log->last(); }},
                                         metrics_));
  audit_witness_->start();
}

}  // namespace waggle
