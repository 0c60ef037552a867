#pragma once
// One node: the product's replicas, state machines, logs and store, on simulated time, disk and network.
#include <array>
#include <list>
#include <memory>

#include "actors/protocol/peer_network.hpp"
#include "actors/replication/replica.hpp"
#include "cluster/control/tenant_move.hpp"
#include "consensus_checks.hpp"
#include "disk.hpp"
#include "storage/apply/staged_writer.hpp"
#include "truth.hpp"

namespace waggle::sim {

class network;

/// A node's clocks: wrong by some hours, and a little too fast or slow.
class node_clock final : public clock {
 public:
  node_clock(timeline& time) : time_(time), skew_ms_(time.between(-7'200'000, 7'200'000)), rate_(time.between(9'900, 10'100)) {}
  std::int64_t unix_ms() const override { return 1'800'000'000'000 + skew_ms_ + time_.now_us() / 1000; }
  std::int64_t steady_us() const override { return 1'000'000 + time_.now_us() * rate_ / 10'000; }
  /// The true time at which `steady_us` showed this, or a little earlier.
  std::int64_t moment_of(std::int64_t steady_us) const { return (steady_us - 1'000'000) * 10'000 / rate_ - 1; }

 private:
  const timeline& time_;
  const std::int64_t skew_ms_, rate_;
};

/// Every member has every group that is used.
struct group_layout {
  std::uint32_t count;  ///< by which tenants are at home
  std::vector<group_id> used;
};

struct member_options {
  bool joins = false;
  bool disk_lies = false;
  bool mixed = false;  ///< each start draws an election timeout, and whether to answer as release 0.1.0 does
  raft_safeguard without = raft_safeguard::none;
  bool shows_steps = false;
  std::function<void(const std::vector<record_change>&)> take_records = [](const auto&) {};
};

class member final : private replica_world, private peer_network {
 public:
  member(timeline& time, network& net, truth& log, const group_layout& layout, std::uint64_t id, std::filesystem::path root, member_options options);

  void start();
  void die(bool without_power);
  /// Stands still, as after SIGSTOP: what comes meanwhile waits.
  void pause(std::int64_t us) { paused_until_us_ = std::max(paused_until_us_, time_.now_us() + us); }
  /// For so long, each job of the disk takes hundreds of milliseconds.
  void slow_disk(std::int64_t us) { slow_until_us_ = time_.now_us() + us; }
  bool disk_is_slow() const { return time_.now_us() < slow_until_us_; }
  /// For so long, the group's entries for that peer wait as behind a large one, and other messages overtake them.
  void backlog(std::uint64_t peer, group_id group, std::int64_t us);
  disk& its_disk() { return disk_; }

  /// Does it now, or when the node goes on; never if it dies before.
  void later(std::int64_t us, std::function<void()> what);

  bool alive() const { return services_ != nullptr; }
  /// Changes when it dies.
  std::uint64_t life() const { return life_; }
  std::uint64_t id() const { return id_; }
  const group_status& status(group_id group) const { return *groups_.at(group).status; }
  replica& part(group_id group) { return *groups_.at(group).part; }
  const node_clock& its_clock() const { return clock_; }
  const shown_shard& shown(const tenant_id& who) const;
  /// False while its shard, loaded during a staged write, waits for the last step.
  bool shows(const tenant_id& who) const { return !hidden_.contains(who); }
  staging_host stager(group_id group, const tenant_id& who);
  std::optional<task_kind> task_of(const tenant_id& who) const;
  /// If it leads: ends what another node may have left.
  void finish_staged_write(group_id group, const tenant_id& who);
  /// The group has gone on without it.
  void drop(group_id group);
  account_board& accounts() { return *accounts_; }
  /// Nothing is on its way to a shard.
  bool told_all() const { return telling_ == 0; }
  /// As actors/cluster/move_witness: the new group expects the tenant; `released`: and all that the old one wrote for it is on the disk.
  bool agrees_to(const tenant_move& move, bool released);
  /// Of all that a state machine writes.
  std::string digest() const;

 private:
  result<void> run(job_kind kind, job work, call done) override;
  void after(std::chrono::microseconds pause, call done) override;
  std::function<void(call)> way_back() override;
  void tell(applied_batch& changes, call done) override;
  raft_safeguard disabled_safeguard() const override { return options_.without; }

  void send(std::uint64_t peer, group_id group, std::string raft_message) override;
  void send_ahead(std::uint64_t peer, group_id group, std::string raft_message) override;
  bool backlogged(std::uint64_t peer, group_id group) const override { return groups_.at(group).backlogs.contains(peer); }
  void transmit(std::uint64_t peer, group_id group, std::vector<std::string> batch);
  void propose_at(std::uint64_t leader, group_id group, const propose& what, proposed done) override;
  void offer_state(std::uint64_t peer, group_id group, std::uint64_t log_begins) override;
  bool wants_state(group_id group) const override { return !groups_.at(group).askers.empty(); }
  void take_state(group_id group, state_snapshot now) override;

  using copied = std::shared_ptr<const kv_batch>;
  void fetch_state(group_id group, std::uint64_t from, std::uint64_t log_begins);
  void write_copy(group_id group, const copied& state);
  void finish_copy(group_id group);
  result<void> adopt_copy(group_id group);
  void load_shards(function_ref<bool(const tenant_id&)> wanted);
  void load_shard(const tenant_id& owner);
  residences tenants_of(group_id group) const;

  struct group_part {
    std::unique_ptr<group_status> status = std::make_unique<group_status>();
    std::set<std::uint64_t> askers;      ///< who need a copy of the state
    std::int64_t fetches_until_us = 0;   ///< a copy, or gives it up then
    std::unique_ptr<kv_store> incoming;  ///< the copy as it grows
    std::map<std::uint64_t, std::vector<std::string>> backlogs;  ///< by peer
    std::unique_ptr<replica> part;
  };

  timeline& time_;
  network& net_;
  truth& log_;
  const group_layout& layout_;
  const std::uint64_t id_;
  const member_options options_;
  node_clock clock_;
  disk disk_;
  std::uint64_t life_ = 0;
  std::list<std::function<void()>> to_do_;  ///< in this life
  std::int64_t paused_until_us_ = 0;
  std::int64_t slow_until_us_ = 0;
  bool promises_ = true;
  std::map<tenant_id, std::int64_t> told_at_us_;  ///< by shard: each hears in order, one sooner than another
  int telling_ = 0;
  std::map<tenant_id, int> loads_;  ///< of each shard; what was on its way to an earlier one is lost

  std::unique_ptr<kv_store> kv_;
  std::unique_ptr<account_board> accounts_;
  std::unique_ptr<group_services> services_;
  std::map<tenant_id, shown_shard> rows_, shown_;  ///< with and without the steps of an unfinished write
  std::set<tenant_id> hidden_;
  std::map<group_id, group_part> groups_;
};

/// The wires between members, and between them and clients.
class network {
 public:
  explicit network(timeline& time) : time_(time) {}
  void add(member& one) { members_[one.id()] = &one; }
  void remove(std::uint64_t id) { members_.erase(id); }
  std::uint64_t any() const {
    return std::next(members_.begin(), time_.between(0, static_cast<std::int64_t>(members_.size()) - 1))->first;
  }
  std::vector<std::uint64_t> numbers() const {
    std::vector<std::uint64_t> all;
    for (const auto& [number, one] : members_) all.push_back(number);
    return all;
  }
  member* find(std::uint64_t id) const {
    const auto it = members_.find(id);
    return it == members_.end() ? nullptr : it->second;
  }

  /// Delivers something to a member, once, twice or never. `from` 0: a client, whose wire holds.
  void send(std::uint64_t from, std::uint64_t to, std::function<void(member&)> what);
  /// To a client, who is always there.
  void answer(std::function<void()> what) { time_.after(delay_us(), std::move(what)); }

  void cut(std::uint64_t from, std::uint64_t to) { cuts_.insert({from, to}); }
  void heal() {
    cuts_.clear();
    loss_percent_ = 0;
  }
  void lose(int percent) { loss_percent_ = percent; }
  /// Nothing is lost, and nothing arrives before `us` have passed. Clients stall first, so the groups are idle meanwhile.
  void stall(std::int64_t us) {
    stalls_from_us_ = time_.now_us() + 100'000;
    stalls_until_us_ = time_.now_us() + us;
  }
  consensus_checks& checks() { return checks_; }

 private:
  std::int64_t delay_us() { return time_.chance(3) ? time_.between(1'000, 80'000) : time_.between(50, 600); }
  timeline& time_;
  std::map<std::uint64_t, member*> members_;
  std::set<std::pair<std::uint64_t, std::uint64_t>> cuts_;
  int loss_percent_ = 0;
  std::int64_t stalls_from_us_ = 0, stalls_until_us_ = 0;
  consensus_checks checks_;
};

}  // namespace waggle::sim
