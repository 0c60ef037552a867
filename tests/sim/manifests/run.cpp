// The faults of a run, and what must hold once they have ended.
#include <fmt/core.h>

#include <algorithm>

#include "workload.hpp"

namespace waggle::sim::manifests {
namespace {

constexpr std::int64_t second_us = 1'000'000, faulty_seconds = 30;

class world {
 public:
  world(std::uint64_t seed, mutant with, tally& events)
      : all_{timeline(seed), with, events}, time_(all_.time), loses_last_copies_(seed % 4 == 0) {
    std::vector<raft_member> voters(seed % 7 == 0 ? 1 : seed % 3 == 0 ? 5 : 3);
    for (auto& one : voters) {
      one.id = ++last_id_;
      one.address = std::to_string(one.id);
    }
    voters_ = voters.size();
    for (const auto& one : voters) add_node(one.id, voters);
    all_.flip_percent = 2;
  }

  void run() {
    for (std::int64_t ms = 0; ms < 1000 * faulty_seconds; ms += 5) {
      time_.run(5'000);
      propose_any(all_);
      if (time_.chance(2)) inject_fault();
      if (time_.chance(3)) change_members();
      if (time_.chance(5)) all_.any().check();
      count_failover();
    }
    heal();
    await("replicas have the same state", [this] { return have_converged(); });
    if (lost_last_copy_) rewrite_everything(all_, *leader_of(all_));
    await("each replica has the files that its manifests name, no other, and no recipe", [this] {
      return have_converged() &&
             std::ranges::all_of(all_.nodes, [](const auto& one) { return is_settled(*one.second); });
    });
    for (const auto& [id, one] : all_.nodes) one->check();
    const auto& last = leader_of(all_)->applied();
    all_.events["entries"] += static_cast<std::int64_t>(last.applied);
    all_.events["forks and snapshots"] += static_cast<std::int64_t>(last.last_shard - 1);
  }

 private:
  void add_node(std::uint64_t id, std::vector<raft_member> voters) {
    (all_.nodes[id] = std::make_unique<node>(all_, id, std::move(voters)))->start();
  }

  void count_failover() {
    const auto* leader = leader_of(all_);
    if (leader != nullptr && std::exchange(last_leader_, leader->id()) != leader->id()) ++all_.events["failovers"];
  }

  void inject_fault() {
    auto* leader = leader_of(all_);
    auto& victim = leader != nullptr && time_.chance(25) ? *leader : all_.any();
    const auto drawn = time_.between(0, 99);
    if (drawn < 14) return crash(victim);
    if (drawn < 20) return isolate(victim);
    if (drawn < 35) return victim.stall_upkeep(time_.between(100'000, 3 * second_us));
    if (drawn < 40) {
      all_.loss_percent = time_.chance(50) ? 0 : static_cast<int>(time_.between(1, 15));
      return;
    }
    if (drawn < 97) return harm_file(victim);
    if (loses_last_copies_) lose_everywhere(victim);
  }

  void crash(node& victim) {
    if (!victim.alive()) return;
    const bool without_power = time_.chance(70);
    ++all_.events[without_power ? "power cuts" : "crashes"];
    victim.die(without_power);
    victim.check();
    time_.after(time_.between(1'000, 2 * second_us), [this, id = victim.id()] {
      if (const auto found = all_.nodes.find(id); found != all_.nodes.end() && !found->second->alive())
        found->second->start();
    });
  }

  void isolate(const node& victim) {
    for (const auto& [id, other] : all_.nodes)
      if (id != victim.id()) all_.cuts.insert({{id, victim.id()}, {victim.id(), id}});
    time_.after(time_.between(100'000, 3 * second_us), [this, id = victim.id()] {
      std::erase_if(all_.cuts, [id](const auto& cut) { return cut.first == id || cut.second == id; });
    });
  }

  /// Whether each part of the newest state is whole on some node, and would be after a power cut.
  bool has_a_copy_of_all(const node* without = nullptr) const {
    const auto newest =
        std::ranges::max_element(all_.nodes, {}, [](const auto& one) { return one.second->applied().applied; });
    if (newest->second->applied().applied != all_.truth.newest()) return false;
    std::vector<part_store> durable;
    for (const auto& [id, one] : all_.nodes) {
      if (one.get() == without) continue;
      auto& kept = durable.emplace_back(one->parts());
      const auto needed = kept.needed_for(one->applied().parts());
      std::erase_if(kept.files, [&](const auto& file) { return !file.second.synced || !needed.contains(file.first); });
      std::erase_if(kept.pending,
                    [&](const auto& how) { return !needed.contains(how.first) || one->parts().has_synced(how.first); });
    }
    return std::ranges::all_of(newest->second->applied().parts(), [&](const part& wanted) {
      return std::ranges::any_of(durable, [&](const part_store& one) { return one.whole(wanted).has_value(); });
    });
  }

  /// Deletes or damages a file, also on a quorum, as long as one copy remains.
  void harm_file(node& victim) {
    auto& files = victim.parts().files;
    if (files.empty()) return;
    const auto chosen = std::next(files.begin(), time_.between(0, std::ssize(files) - 1));
    const auto before = *chosen;
    if (!before.second.synced || time_.chance(50))
      files.erase(chosen);
    else
      chosen->second.rows[0] = "damage";
    if (!has_a_copy_of_all()) {
      files[before.first] = before.second;
      return;
    }
    ++all_.events["files lost or damaged"];
    victim.mark_degraded();
  }

  void lose_everywhere(node& victim) {
    if (victim.parts().files.empty()) return;
    const auto lost = victim.parts().files.begin()->first;
    for (const auto& [id, one] : all_.nodes) {
      one->parts().files.erase(lost);
      one->mark_degraded();
    }
    ++all_.events["files lost on all replicas"];
    lost_last_copy_ = true;
  }

  /// Replaces a member by one with an empty disk, a step at a time.
  void change_members() {
    auto* leader = leader_of(all_);
    if (leader == nullptr || !leader->core().members_committed()) return;
    auto& core = leader->core();
    const auto ignore = [](const result<void>&) {};
    const auto newcomer = core.role_of(last_id_);
    if (!newcomer) {
      (void)core.add_member(last_id_, std::to_string(last_id_), ignore);
    } else if (*newcomer != raft_role::voter) {
      (void)core.assign_role(last_id_, raft_role::voter, ignore);
    } else if (const auto oldest = all_.nodes.begin(); all_.nodes.size() > voters_) {
      if (oldest->first == leader->id()) {
        (void)core.transfer(0);
      } else if (core.role_of(oldest->first)) {
        (void)core.remove_member(oldest->first, ignore);
      } else if (core.settled() && (lost_last_copy_ || has_a_copy_of_all(oldest->second.get()))) {
        ++all_.events["members replaced"];
        oldest->second->die(true);
        all_.nodes.erase(oldest);
      }
    } else if (!healed_ && time_.chance(5)) {
      add_node(++last_id_, {});
    }
  }

  void heal() {
    healed_ = true;
    all_.cuts.clear();
    all_.loss_percent = all_.flip_percent = 0;
    time_.run(4 * second_us);
  }

  template <class Condition>
  void await(const std::string& what, Condition holds) {
    for (const auto until_us = time_.now_us() + 60 * second_us; !holds(); time_.run(100'000)) {
      if (time_.now_us() > until_us) throw violation("not within a minute of the last fault: " + what + described());
      change_members();
    }
  }

  std::string described() const {
    std::string text;
    for (const auto& [id, one] : all_.nodes) {
      const auto& core = one->core();
      text += fmt::format(
          "\n  node {} (term {}, leader {}, {} members, log {} to {}) at entry {} has {} recipes; lacks:", id,
          core.term(), core.leader_id(), core.members().size(), core.first_index(), core.last_index(),
          one->applied().applied, one->parts().pending.size());
      for (const auto& each : one->applied().parts())
        if (!one->parts().whole(each)) text += " " + std::to_string(each.number);
    }
    return text;
  }

  bool have_converged() {
    auto* leader = leader_of(all_);
    if (leader == nullptr || all_.nodes.size() != voters_) return false;
    return leader->core().settled() && leader->core().commit_index() == leader->core().last_index() &&
           std::ranges::all_of(all_.nodes, [&](const auto& one) { return one.second->applied() == leader->applied(); });
  }

  static bool is_settled(node& one) {
    const auto named = one.applied().parts();
    const auto& parts = one.parts();
    return parts.pending.empty() && parts.files.size() == named.size() &&
           std::ranges::all_of(named, [&](const part& each) { return parts.has_synced(each) && parts.whole(each); });
  }

  cluster all_;
  timeline& time_;
  const bool loses_last_copies_;
  bool lost_last_copy_ = false, healed_ = false;
  std::size_t voters_ = 0;
  std::uint64_t last_id_ = 0, last_leader_ = 1;
};

}  // namespace

void run(std::uint64_t seed, mutant with, tally& events) { world(seed, with, events).run(); }

}  // namespace waggle::sim::manifests
