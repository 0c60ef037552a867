#include "world.hpp"

#include <unistd.h>

#include <algorithm>

#include "actors/protocol/account_board.hpp"
#include "client.hpp"

namespace waggle::sim {
namespace {
constexpr std::int64_t second_us = 1'000'000;

raft_safeguard safeguard_removed_by(mutant fault) {
  switch (fault) {
    case mutant::own_timeout_lease: return raft_safeguard::promised_lease;
    case mutant::second_vote: return raft_safeguard::one_vote_per_term;
    case mutant::misplaced_members: return raft_safeguard::configuration_at_its_index;
    default: return raft_safeguard::none;
  }
}

class world {
 public:
  explicit world(const run_options& options)
      : options_(options),
        time_(options.seed),
        log_(time_),
        net_(time_),
        // No tenant moves into group 0.
        layout_(time_.chance(50) ? group_layout{1, {group_id{}}} : group_layout{3, {group_id(1), group_id(2)}}),
        control_(time_, net_, layout_, options.with, members_, [this](group_id group) { after_change(group); }),
        clients_(time_, net_, log_, control_, options.with),
        root_(std::filesystem::temp_directory_path() / ("waggle-sim-" + std::to_string(getpid()) + "-" + std::to_string(options.seed))) {
    // Three of them most often, and now and then five.
    for (int n = time_.chance(25) ? 5 : 3; n > 0; --n) add();
  }

  run_result run() {
    found();
    bool made = false;
    clients_.begin(layout_, [&made] { made = true; });
    wait("collections are made", 60, [&] { return made; });
    const bool elections = options_.seed % 3 == 0;
    time_.after(0, [this, elections] { elections ? spoil_elections() : spoil(); });
    if (layout_.used.size() > 1) time_.after(0, [this] { move_tenants(); });
    if (options_.seed % 4 == 1) time_.after(0, [this] { delay_entries(); });
    clients_.work(8, options_.operations, elections ? 300'000 : 3'000);
    while (!clients_.idle() && time_.step()) {
      check_quotas();
      for (const auto group : layout_.used) check_leases(group);
    }
    recover();
    compare();
    return {clients_.operations(), clients_.unanswered(), faults_, control_.completed_moves(), time_.now_us() / 1000, clients_.history(),
            net_.checks().keepalives(), clients_.staged()};
  }

 private:
  template <class Enough>
  void wait(const char* what, std::int64_t seconds, Enough enough) {
    if (!time_.run(seconds * second_us, enough)) throw violation(std::string("not within ") + std::to_string(seconds) + " s: " + what + describe());
  }

  /// Each node, and whom it believes in.
  std::string describe() const {
    std::string all;
    for (const auto* some : {&members_, &leaving_})
      for (const auto& m : *some)
        for (const auto group : layout_.used) {
          const auto& s = m->status(group);
          all += "\n  " + std::to_string(m->id()) + (some == &leaving_ ? " (leaving)" : "") + (m->alive() ? "" : " (dead)") + " in group " + std::to_string(group.value);
          all += std::string(s.failed ? " (failed)" : "") + (s.ready ? "" : " (not ready)");
          all += ": follows " + std::to_string(s.leader) + " in term " + std::to_string(s.term) + ", has applied " + std::to_string(s.applied) + " of";
          for (const auto& other : s.members()) all += " " + std::to_string(other.id) + (other.votes ? "" : "?");
        }
    return all;
  }

  member* leader(group_id group) const {
    for (const auto* some : {&members_, &leaving_})
      for (const auto& m : *some)
        if (m->alive() && m->status(group).leads) return m.get();
    return nullptr;
  }

  // ---- who belongs to it ------------------------------------------------------------------------------------------------

  /// A number is given once.
  member& add() {
    const auto number = ++last_number_;
    const bool joins = number != 1 && (options_.with != mutant::own_group || clients_.operations() == 0);
    const member_options its{joins, options_.with == mutant::no_fsync, mixed_, safeguard_removed_by(options_.with), options_.with == mutant::shown_steps};
    members_.push_back(std::make_unique<member>(time_, net_, log_, layout_, number, root_ / std::to_string(number), its));
    return *members_.back();
  }

  void remove(member& one) {
    const auto it = std::find_if(members_.begin(), members_.end(), [&](const auto& m) { return m.get() == &one; });
    leaving_.push_back(std::move(*it));
    members_.erase(it);
  }

  /// Every group has the members that it shall have, for good.
  bool settled() const {
    return std::ranges::all_of(layout_.used, [this](group_id group) {
      const auto* first = leader(group);
      const auto news = first ? first->status(group).news() : std::nullopt;
      return news && std::ranges::all_of(news->members, &group_member::votes) && std::ranges::equal(numbers_of(news->members), members_, {}, {}, &member::id);
    });
  }

  /// The members' controllers make the changes.
  void tend() {
    time_.after(time_.between(50'000, 500'000), [this] { tend(); });
    for (const auto group : layout_.used) check_members(group);
    for (; buried_ < leaving_.size() && settled(); ++buried_) bury(leaving_[buried_]->id());
  }

  /// The controller, too, changes the members and hands over in one round. The worst successor is one that is still storing the change.
  void after_change(group_id group) {
    check_members(group);
    const auto slow = std::ranges::find_if(members_, [](const auto& m) { return m->disk_is_slow(); });
    if (slow != members_.end()) hand_over(group, (*slow)->id());
  }

  void hand_over(group_id group, std::uint64_t to) {
    if (auto* first = leader(group))
      first->later(0, [first, group, to] {
        first->part(group).change({change_member::act::lead, to == first->id() ? 0 : to, ""}, [](const result<bool>&) {});
      });
  }

  void check_members(group_id group) {
    for (const auto& m : members_)
      if (const auto news = m->status(group).news(); news && m->alive()) net_.checks().check_members(group, *news);
    // No disk fails in a run with faults of elections only.
    for (const auto& m : members_)
      if (options_.seed % 3 == 0 && m->alive() && m->status(group).failed)
        throw violation("the raft core of node " + std::to_string(m->id()) + " has failed on a sound disk");
  }

  /// Clients rarely read in this window, because most of them are waiting for the leader that was cut off.
  void check_leases(group_id group) const {
    std::uint64_t newest = 0;
    for (const auto& m : members_)
      if (m->alive() && m->status(group).leads) newest = std::max<std::uint64_t>(newest, m->status(group).term);
    for (const auto* some : {&members_, &leaving_})
      for (const auto& m : *some) {
        const auto& status = m->status(group);
        const auto now_us = m->its_clock().steady_us();
        if (m->alive() && status.term < newest && status.may_answer(now_us, now_us))
          throw violation("node " + std::to_string(m->id()) + " would serve strong reads although term " + std::to_string(newest) + " has another leader" + describe());
      }
  }

  /// Nobody may have told it that it was removed, so it goes on for a while.
  void bury(std::uint64_t number) {
    time_.after(time_.between(0, 3 * second_us), [this, number] {
      auto* gone = net_.find(number);
      if (!gone) return;
      if (!gone->alive()) return bury(number);
      gone->die(false);
      net_.remove(number);
    });
  }

  /// One member begins, the others join it.
  void found() {
    for (auto& m : members_) m->start();
    control_.tick();
    tend();
    wait("all have joined while nothing is wrong", 60, [this] { return settled(); });
  }

  void move_tenants() {
    if (well_) return;
    time_.after(time_.between(10'000, 500'000), [this] { move_tenants(); });
    if (!control_.running_move() && settled() && net_.numbers().size() == members_.size()) control_.move(one_of(clients_.tenants()));
  }

  template <class T>
  const T& one_of(const std::vector<T>& all) {
    return all[static_cast<std::size_t>(time_.between(0, static_cast<std::int64_t>(all.size()) - 1))];
  }
  member& any() { return *one_of(members_); }

  void kill(member& m, bool without_power, std::int64_t down_us) {
    if (!m.alive()) return;
    m.die(without_power);
    time_.after(down_us, [&m] { m.start(); });
  }

  void cut(std::uint64_t from, std::uint64_t to) {
    if (from != to) net_.cut(from, to);
  }

  /// Something goes wrong, again and again while clients work.
  void spoil() {
    if (well_) return;
    ++faults_;
    const auto dice = time_.between(0, 103);
    auto& m = any();
    const auto group = one_of(layout_.used);
    if (dice < 20) {
      kill(m, time_.chance(60), time_.between(20'000, 2 * second_us));
    } else if (dice < 25) {
      for (auto& each : members_) kill(*each, true, time_.between(20'000, second_us));
    } else if (dice < 38) {
      m.pause(time_.between(50'000, 4 * second_us));
    } else if (dice < 51) {
      const auto a = any().id(), b = any().id();
      cut(a, b);
      if (time_.chance(50)) cut(b, a);
    } else if (dice < 60) {
      isolate_leader(group);
    } else if (dice < 66) {
      net_.lose(static_cast<int>(time_.between(5, 40)));
    } else if (dice < 74) {
      hand_over(group, any().id());
    } else if (dice < 78) {
      change_members(m);
    } else if (dice < 81) {
      // Whoever is behind now needs a copy of the state.
      for (const auto& each : members_)
        if (each->alive()) each->later(0, [&part = each->part(group)] { part.forget(log_index(UINT64_MAX), [](const result<bool>&) {}); });
    } else if (dice < 87 && options_.disks_fail) {
      m.its_disk().fail(true);
      time_.after(time_.between(10'000, second_us), [&m] { m.its_disk().fail(false); });
    } else if (dice < 100) {
      net_.heal();
    } else if (dice < 103) {
      change_members_slowly();
    } else {
      hand_over_in_stall();
    }
    time_.after(time_.between(50'000, 1'200'000), [this] { spoil(); });
  }

  /// Faults of elections and leases need a cluster that works otherwise, so these come one at a time.
  void spoil_elections() {
    if (well_) return;
    ++faults_;
    const auto dice = time_.between(0, 99);
    const auto group = one_of(layout_.used);
    if (dice < 25) {
      change_members_slowly();
    } else if (dice < 60) {
      hand_over_in_stall();
    } else if (dice < 90) {
      hand_over(group, any().id());  // an election is rarely won by a node with a long timeout
      time_.after(second_us / 2, [this, group] {
        if (!well_) isolate_leader(group);
      });
    } else {
      kill(any(), time_.chance(60), time_.between(20'000, second_us));
    }
    time_.after(5 * second_us / 2, [this] { net_.heal(); });
    time_.after(time_.between(3 * second_us, 4 * second_us), [this] { spoil_elections(); });
  }

  /// Beside the other faults, so that terms and members change while only keepalives get through.
  void delay_entries() {
    if (well_) return;
    ++faults_;
    const auto group = one_of(layout_.used);
    if (auto* first = leader(group))
      for (const auto& other : members_)
        if (other.get() != first && time_.chance(70)) first->backlog(other->id(), group, time_.between(1'000, time_.chance(50) ? 200'000 : 4 * second_us));
    time_.after(time_.between(100'000, 4 * second_us), [this] { delay_entries(); });
  }

  void isolate_leader(group_id group) {
    if (auto* first = leader(group))
      for (const auto& other : members_) cut(first->id(), other->id()), cut(other->id(), first->id());
  }

  void change_members_slowly() {
    any().slow_disk(time_.between(second_us, 3 * second_us));
    change_members(any());
  }

  /// Transfers time out and go to other nodes, leaders lose their quorum, and then everything is heard at once.
  void hand_over_in_stall() {
    const auto lasts_us = time_.between(second_us, 5 * second_us / 2);
    net_.stall(lasts_us);
    for (std::int64_t us = 110'000; us < lasts_us; us += 100'000)
      for (const auto group : layout_.used) time_.after(us, [this, group] { hand_over(group, any().id()); });
  }

  void change_members(member& one) {
    if (!settled() || control_.running_move()) return;
    if (members_.size() == 3 || (members_.size() < 6 && time_.chance(50)))
      add().start();
    else
      remove(one);
  }

  void check_quotas() {
    for (const auto& m : members_) {
      if (!m->alive()) continue;
      for (const auto& who : clients_.tenants())
        if (const auto account = m->accounts().find(who); account && account->now.points > clients::points_max)
          throw violation("a tenant has more points than it may");
    }
  }

  void recover() {
    well_ = true;
    net_.heal();
    for (auto& m : members_) m->its_disk().fail(false);
    bool written = false;
    clients_.finish([&written] { written = true; });
    wait("writes go on after all is well again", 60, [&] { return written; });
    wait("the last move ends", 60, [this] { return !control_.running_move(); });
    time_.run(6 * second_us);  // some member may still ask for what its client has given up
    wait("all members have everything", 60, [this] { return settled() && std::ranges::all_of(members_, [this](const auto& m) { return has_everything(*m); }); });
  }

  bool has_everything(const member& m) const {
    const auto keeps_up = [&](group_id group) { return m.status(group).ready && m.status(group).applied == leader(group)->status(group).applied; };
    const auto has_task = [&](const tenant_id& who) { return m.task_of(who).has_value(); };
    return m.alive() && m.told_all() && std::ranges::none_of(clients_.tenants(), has_task) && std::ranges::all_of(layout_.used, keeps_up);
  }

  void compare() {
    for (const auto& who : clients_.tenants()) {
      const auto counted = log_.made_and_deleted(who);
      for (const auto& m : members_) {
        log_.compare_final(who, m->shown(who));
        const auto account = m->accounts().find(who);
        if (!account || !counted) continue;
        const auto& total = account->now.total;
        if (std::pair(total.vectors_inserted, total.vectors_deleted) != *counted) throw violation("usage is not what the log says");
      }
    }
    for (const auto& m : members_)
      if (m->digest() != members_.front()->digest()) throw violation("members' stores differ in the end");
  }

  const run_options options_;
  timeline time_;
  truth log_;
  network net_;
  const group_layout layout_;
  std::vector<std::unique_ptr<member>> members_;
  control_plane control_;
  clients clients_;
  const std::filesystem::path root_;
  const bool mixed_ = time_.chance(50);
  std::uint64_t last_number_ = 0;
  std::vector<std::unique_ptr<member>> leaving_;  ///< or gone
  std::size_t buried_ = 0;                        ///< of those
  bool well_ = false;
  std::int64_t faults_ = 0;
};
}  // namespace

run_result run_world(const run_options& options) { return world(options).run(); }

}  // namespace waggle::sim
