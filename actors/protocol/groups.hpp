#pragma once
// The replication groups of this node. A tenant is at home in one of them; group 0 also has what all nodes share: who may come in, who
// belongs to the cluster, what was decided about tenants. Groups can be added at any time; none goes, and references stay valid.
// Made before the first actor and outlives the last; the groups' actors are put in before anybody else asks. Any thread.
#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <shared_mutex>
#include <vector>

#include "actors/protocol/group_status.hpp"
#include "actors/protocol/interfaces.hpp"
#include "storage/apply/home_group.hpp"

namespace waggle {

class group_set {
 public:
  struct group {
    group_id id;
    replication_group_actor actor;
    std::shared_ptr<group_status> status = std::make_shared<group_status>();
    std::vector<std::uint64_t> first_voters = {};  ///< of an added group
  };

  /// `alone`: there are no other nodes, so this one leads, whatever its disk does.
  group_set(group_hash founded, bool alone) : all_(std::max(replication_groups_max, founded.count)), hashed_(founded), size_(founded.count), alone_(alone) {
    for (std::uint32_t i = 0; i < all_.size(); ++i) all_[i].id = group_id(i);
  }

  auto begin() const { return all_.begin(); }
  auto end() const { return all_.begin() + size(); }
  std::uint32_t size() const { return size_; }
  /// How many the cluster was created with: tenant ids hash to these.
  group_hash hashed() const { return hashed_; }
  /// Also for a group's actor that starts before `size` counts it.
  const std::vector<std::uint64_t>& first_voters(group_id id) const { return all_[id.value].first_voters; }
  const group& control() const { return all_.front(); }
  const group& home_of(const tenant_id& tenant) const { return all_[address_of(tenant).home.value]; }
  /// Null: there is no such group.
  const group* find(group_id id) const { return id.value < size() ? &all_[id.value] : nullptr; }

  /// While a tenant crosses from one group to another (ADR 0033).
  enum class door : std::uint8_t {
    open,
    held,    ///< new requests wait
    sealed,  ///< and it gets no actor
  };
  door door_of(const tenant_id& tenant) const { return address_of(tenant).now; }
  void set_home(const tenant_id& tenant, group_id home, door now) {
    const std::unique_lock guard(lock_);
    moved_[tenant] = {home, now};
    ++changes_;
    for (const auto& one : *this) one.status->notify(true);
  }
  /// Another number whenever a home may have changed; none while a tenant crosses.
  std::optional<std::uint64_t> homes_version() const {
    const std::shared_lock guard(lock_);
    const bool crosses = std::any_of(moved_.begin(), moved_.end(), [](const auto& one) { return one.second.now != door::open; });
    return crosses ? std::nullopt : std::optional(changes_.load());
  }

  /// What one node has to do for a tenant is this one's to do.
  bool leads(const group& one) const { return alone_ || one.status->leads; }
  bool leads(const tenant_id& tenant) const { return leads(home_of(tenant)); }

  /// What they show together.
  bool any(std::atomic<bool> group_status::*figure) const {
    return std::any_of(begin(), end(), [figure](const group& one) { return (*one.status.*figure).load(); });
  }
  auto count_stalled() const {
    return std::count_if(begin(), end(), [](const group& one) { return one.status->stalled(); });
  }
  std::uint64_t sum(std::atomic<std::uint64_t> group_status::*figure) const {
    std::uint64_t all = 0;
    for (const auto& one : *this) all += *one.status.*figure;
    return all;
  }

  using spawner = std::function<replication_group_actor(group_id, const std::shared_ptr<group_status>&)>;
  void start(spawner spawn) {
    const std::lock_guard guard(growth_lock_);
    spawn_ = std::move(spawn);
    for (std::uint32_t i = 0; i < size(); ++i) all_[i].actor = spawn_(all_[i].id, all_[i].status);
  }
  /// Groups with their first voters, before or after `start`. Known ones are skipped.
  void add(const std::map<group_id, std::vector<std::uint64_t>>& added) {
    for (const auto& [id, voters] : added) {
      const std::lock_guard guard(growth_lock_);
      if (id.value != size() || stopping_) continue;
      auto& one = all_.at(id.value);
      one.first_voters = voters;
      if (spawn_) one.actor = spawn_(id, one.status);
      ++size_;
    }
  }
  /// Before the runtime stops. The next start finds the groups that are added from now on.
  void stop_adding() {
    const std::lock_guard guard(growth_lock_);
    stopping_ = true;
  }
  /// They end with the runtime; what they showed last stays.
  void let_go() {
    for (auto& one : all_) one.actor = nullptr;
  }

 private:
  struct address {
    group_id home;
    door now = door::open;
  };
  address address_of(const tenant_id& tenant) const {
    if (changes_ > 0) {
      const std::shared_lock guard(lock_);
      if (const auto it = moved_.find(tenant); it != moved_.end()) return it->second;
    }
    // Requests are routed before their tenant id is checked, and one that looks like an annex can name any group.
    const auto home = home_group(tenant, hashed_);
    return {home.value < size() ? home : group_id{}};
  }

  std::vector<group> all_;  ///< the first `size_` exist
  const group_hash hashed_;
  std::atomic<std::uint32_t> size_;
  std::mutex growth_lock_;
  spawner spawn_;
  bool stopping_ = false;
  const bool alone_;
  mutable std::shared_mutex lock_;
  std::map<tenant_id, address> moved_;
  std::atomic<std::uint64_t> changes_{0};
};

}  // namespace waggle
