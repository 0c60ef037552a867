#pragma once
// The replication groups of this node. A tenant is at home in one of them; group 0 also has what all nodes share: who may come in, who
// belongs to the cluster, what was decided about tenants. How many there are is fixed when a cluster is founded.
// Made before the first actor and outlives the last; the groups' actors are put in before anybody else asks. Any thread.
#include <algorithm>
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
  };

  /// `alone`: there are no other nodes, so this one leads, whatever its disk does.
  group_set(std::uint32_t count, bool alone) : all_(std::max(1u, count)), alone_(alone) {
    for (std::uint32_t i = 0; i < all_.size(); ++i) all_[i].id = group_id(i);
  }

  auto begin() const { return all_.begin(); }
  auto end() const { return all_.end(); }
  std::uint32_t size() const { return static_cast<std::uint32_t>(all_.size()); }
  const group& control() const { return all_.front(); }
  const group& home_of(const tenant_id& tenant) const { return all_[address_of(tenant).home.value]; }
  /// Null: there is no such group.
  const group* find(group_id id) const { return id.value < all_.size() ? &all_[id.value] : nullptr; }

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
    for (const auto& one : all_) one.status->notify(true);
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
  std::uint64_t sum(std::atomic<std::uint64_t> group_status::*figure) const {
    std::uint64_t all = 0;
    for (const auto& one : all_) all += *one.status.*figure;
    return all;
  }

  template <class Spawn>
  void start(Spawn spawn) {
    for (auto& one : all_) one.actor = spawn(one.id, one.status);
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
    return {home_group(tenant, size())};
  }

  std::vector<group> all_;
  const bool alone_;
  mutable std::shared_mutex lock_;
  std::map<tenant_id, address> moved_;
  std::atomic<std::uint64_t> changes_{0};
};

}  // namespace waggle
