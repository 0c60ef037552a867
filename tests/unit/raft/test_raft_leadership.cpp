// What a leader may rely on, and members that come and go.
#include <doctest/doctest.h>

#include <algorithm>

#include "raft_world.hpp"

using namespace waggle;
using test::peer;
using test::world;

namespace {

peer& elect(world& w) {
  for (int i = 0; i < 1000 && !(w.leader() && w.leader()->core->settled()); ++i) w.step(false);
  REQUIRE(w.leader());
  return *w.leader();
}

void pass(world& w, int steps) {
  for (int i = 0; i < steps; ++i) w.step(false);
}

/// Proposes until one more entry is applied by all of `peers`.
void write(world& w, peer& leader, const std::string& text) {
  const auto index = leader.propose({text});
  REQUIRE(index.has_value());
  pass(w, 30);
  CHECK(leader.applied == *index);
}

}  // namespace

// Figure 8 of the Raft paper. An entry of an earlier term that reached a majority is not committed by that: somebody with a
// newer entry may still win, and replace it.
TEST_CASE("raft: an entry of an earlier term is not committed by counting its copies") {
  int reached = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    world w(seed);
    auto& a = elect(w);
    w.lets = [&](auto from, auto to) { return from != a.id && to != a.id; };
    const auto old = a.propose({"old"});  // only on a's disk
    REQUIRE(old.has_value());
    // b is elected by c, and cut off before anything of its term gets out.
    peer* b = nullptr;
    while (!b) {
      w.step(false);
      for (auto& p : w.peers)
        if (p.get() != &a && p->core->is_leader()) b = p.get();
    }
    w.mail.clear();
    w.lets = [&](auto from, auto to) { return from != b->id && to != b->id; };
    static_cast<void>(b->propose({"new"}));
    // a comes back and gives its old entry to c.
    for (int i = 0; i < 1000 && a.applied < *old; ++i) w.step(false);
    reached += a.applied >= *old;
    w.mail.clear();
    w.lets = [&](auto from, auto to) { return from != a.id && to != a.id; };
    pass(w, 500);
    w.lets = [](auto, auto) { return true; };
    pass(w, 500);  // `peer` requires that all apply the same
  }
  CHECK(reached > 10);
}

// Its vote is what the leader's lease stands on, and it doesn't remember.
TEST_CASE("raft: a follower's own leftovers are not taken for the new leader's entries") {
  int reached = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    world w(seed);
    auto& a = elect(w);
    write(w, a, "agreed");
    w.isolated = a.id;
    REQUIRE(a.propose({"left", "over"}).has_value());
    while (a.disk.waiting()) a.disk.complete();
    a.crash(0);
    w.mail.clear();  // nobody else has them
    w.isolated = 0;
    // One of the others is elected. What it says first is empty, and its barrier is on its disk before the answer comes.
    peer* next = nullptr;
    while (!next) {
      w.time.now_ms += 20;
      for (auto& p : w.peers) {
        while (p->disk.waiting()) p->disk.complete();
        if (p.get() != &a && w.time.now_ms % 100 == 0) p->core->tick();
      }
      w.deliver(false);
      for (auto& p : w.peers)
        if (p->core->is_leader()) next = p.get();
    }
    w.lets = [&](auto from, auto to) { return from == a.id || to == a.id; };
    while (next->disk.waiting()) next->disk.complete();
    const auto committed = next->core->commit_index();
    w.deliver(false);
    w.deliver(false);
    reached += a.core->last_index() > committed && next->core->last_index() > committed;
    CHECK(next->core->commit_index() == committed);
    w.lets = [](auto, auto) { return true; };
    pass(w, 300);  // `peer` requires that all apply the same
    CHECK(a.applied == w.leader()->applied);
  }
  CHECK(reached > 10);
}

TEST_CASE("raft: who starts again votes for nobody while a lease may hold that it gave") {
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    CAPTURE(seed);
    world w(seed);
    auto& leader = elect(w);
    auto& follower = *w.peers[leader.id % 3];
    auto& rival = *w.peers[follower.id % 3];
    w.lets = [&](auto from, auto to) { return from + to != leader.id + rival.id; };
    pass(w, 200 + static_cast<int>(w.random() % 100));  // the rival campaigns in vain
    REQUIRE(leader.has_lease());
    w.isolated = leader.id;
    follower.crash(9);
    pass(w, 300);  // every step checks the leases
    CHECK(w.leader());
  }
}

TEST_CASE("raft: only one has a lease, whatever is cut, lost, restarted or handed over") {
  int leases = 0;
  for (std::uint64_t seed = 100; seed < 130; ++seed) {
    CAPTURE(seed);
    world w(seed);
    for (int step = 0; step < 3000; ++step) {
      w.step(true);
      if (step % 200 == 50) {
        const auto a = w.random() % 3 + 1, b = w.random() % 3 + 1;  // one way, or a node from itself: nothing
        w.lets = [a, b](auto from, auto to) { return from != a || to != b; };
      }
      if (step % 400 == 300) w.isolated = w.random() % 4;
      if (auto* leader = w.leader()) {
        leases += leader->has_lease();
        if (w.random() % 200 == 0) static_cast<void>(leader->core->transfer(0));
        if (w.random() % 10 == 0) static_cast<void>(leader->propose({"x"}));
      }
      if (w.random() % 150 == 0) w.peers[w.random() % 3]->crash(w.random() % 3);
    }
  }
  CHECK(leases > 10000);
}

TEST_CASE("raft: a leader that hears nobody loses its lease before another is elected, and knows since when") {
  world w(7);
  auto& leader = elect(w);
  pass(w, 20);
  CHECK(leader.has_lease());
  CHECK(leader.core->confirmed_us() > w.time.steady_us() - 500'000);
  w.isolated = leader.id;
  const auto last = leader.core->confirmed_us();
  while (leader.has_lease()) w.step(false);
  CHECK(w.leader() == nullptr);
  if (leader.core->is_leader()) CHECK(leader.core->confirmed_us() == last);
  elect(w);
  CHECK(leader.core->confirmed_us() <= last);
  pass(w, 100);  // it gives up
  CHECK(leader.core->confirmed_us() == 0);
}

// C-raft answers a candidate of an older term so that it never hears of the newer one.
TEST_CASE("raft: who has the newest log leads, also when somebody else has campaigned in vain") {
  world w(5);
  auto& first = elect(w);
  const auto gone = first.id, behind = gone % 3 + 1, newest = behind % 3 + 1;
  w.isolated = behind;
  write(w, first, "newest");
  auto& late = *w.peers[behind - 1];
  late.disk.disk.hard = {first.core->term() + 5, behind};
  late.crash(0);
  w.isolated = gone;
  for (int i = 0; i < 1000 && !w.peers[newest - 1]->core->settled(); ++i) w.step(false);
  CHECK(w.peers[newest - 1]->core->settled());
}

TEST_CASE("raft: a follower never takes what it has for newer than it is, however long messages take") {
  std::int64_t told = 0, younger_than_a_second = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    world w(seed);
    for (auto& p : w.peers) {
      p->time.percent = 90 + static_cast<std::int64_t>(w.random() % 21);
      p->time.ahead_us = static_cast<std::int64_t>(w.random() % 1'000'000'000);
      p->crash(0);
    }
    w.steps_max = w.random() % 20;
    std::uint64_t most = 0;                           // that anybody has committed
    std::map<std::int64_t, std::uint64_t> committed;  // the same, by time
    for (int step = 0; step < 3000; ++step) {
      w.step(true);
      if (step % 200 == 50) w.isolated = w.random() % 4;
      if (w.random() % 300 == 0) w.peers[w.random() % 3]->crash(w.random() % 3);
      if (auto* leader = w.leader(); leader && !leader->core->writing() && w.random() % 5 == 0) static_cast<void>(leader->propose({"x"}));
      for (const auto& p : w.peers) most = std::max(most, p->core->commit_index());
      committed[w.time.steady_us()] = most;
      for (const auto& p : w.peers) {
        const auto fresh_us = p->core->caught_up_us();
        if (fresh_us == 0) continue;
        const auto moment = p->time.moment_of(fresh_us);
        const auto later = committed.lower_bound(moment);
        if (later != committed.begin()) REQUIRE(p->core->commit_index() >= std::prev(later)->second);
        ++told;
        younger_than_a_second += w.time.steady_us() - moment < 1'000'000;
      }
    }
  }
  CHECK(told > 100'000);
  CHECK(younger_than_a_second > told / 2);
}

TEST_CASE("raft: a follower knows soon that it is up to date") {
  world w(11);
  auto& leader = elect(w);
  const auto check = [&w](std::int64_t oldest_us) {
    pass(w, 20);
    for (int i = 0; i < 50; ++i) {
      w.step(false);
      for (const auto& p : w.peers) CHECK(p->core->caught_up_us() > w.time.steady_us() - oldest_us);
    }
  };
  check(200'000);
  // Of four voters, the leader and who hears it are no quorum: what it says was confirmed a heartbeat ago.
  auto& fourth = w.add();
  REQUIRE(leader.core->add_member(fourth.id, "node-4", [](const result<void>&) {}).has_value());
  pass(w, 30);
  REQUIRE(leader.core->assign_role(fourth.id, raft_role::voter, [](const result<void>&) {}).has_value());
  pass(w, 100);
  check(300'000);
}

TEST_CASE("raft: older and newer nodes understand each other") {
  for (std::uint64_t older = 1; older <= 3; ++older) {
    world w(12);
    w.older = {older};
    for (int i = 0; i < 3; ++i) {
      auto& leader = elect(w);
      write(w, leader, "x");
      for (const auto& p : w.peers) {
        CHECK(p->applied == leader.applied);
        // What an older leader says counts as old.
        if (p->id != older) CHECK(p->core->caught_up_us() > w.time.steady_us() - 1'300'000);
      }
      REQUIRE(leader.core->transfer(leader.id % 3 + 1).has_value());
      pass(w, 50);
    }
  }
}

TEST_CASE("raft: what is written is committed also when followers are always a step behind") {
  world w(8);
  auto& leader = elect(w);
  const auto before = leader.applied;
  for (int i = 0; i < 200; ++i) {
    if (!leader.core->writing()) REQUIRE(leader.propose({"x"}).has_value());
    w.step(false);
  }
  CHECK(leader.applied > before + 20);
}

TEST_CASE("raft: a new leader whose disk is slower than the others answer waits for no heartbeat") {
  world w(13);
  auto& old = elect(w);
  write(w, old, "x");
  auto& next = *w.peers[old.id % 3];
  REQUIRE(old.core->transfer(next.id).has_value());
  for (int i = 0; i < 10; ++i) w.deliver(false);
  REQUIRE(next.core->is_leader());
  REQUIRE(next.disk.waiting() > 0);
  // No time passes, so nobody says anything unasked.
  for (int i = 0; i < 10; ++i) {
    for (auto& p : w.peers) p->disk.complete_all();
    w.deliver(false);
  }
  CHECK(next.core->settled());
  for (const auto& p : w.peers) CHECK(p->core->last_index() == next.core->last_index());
}

TEST_CASE("raft: a node joins, votes, leads and leaves") {
  world w(9);
  auto& leader = elect(w);
  write(w, leader, "a");
  auto& fourth = w.add();
  pass(w, 200);
  CHECK(fourth.core->term() == 0);  // alone it begins nothing
  std::vector<bool> done;
  const auto note = [&](result<void> outcome) { done.push_back(outcome.has_value()); };
  REQUIRE(leader.core->add_member(4, "node-4", note).has_value());
  CHECK(leader.core->assign_role(4, raft_role::voter, note).error().code == ec::conflict);
  pass(w, 30);
  CHECK(done == std::vector{true});
  CHECK(fourth.applied == 0);
  REQUIRE(leader.core->assign_role(4, raft_role::voter, note).has_value());
  pass(w, 100);
  CHECK(done == std::vector{true, true});
  CHECK(fourth.applied == leader.applied);
  CHECK(leader.core->members().size() == 4);
  CHECK(leader.core->members().back() == raft_member{4, "node-4", raft_role::voter});

  REQUIRE(leader.core->transfer(4).has_value());
  CHECK_FALSE(leader.has_lease());
  pass(w, 100);
  CHECK(fourth.core->is_leader());
  CHECK(leader.core->add_member(5, "node-5", note).error().code == ec::no_quorum);
  write(w, fourth, "b");

  REQUIRE(fourth.core->remove_member(leader.id, note).has_value());
  pass(w, 100);
  CHECK(done == std::vector{true, true, true});
  CHECK(fourth.core->members().size() == 3);
  write(w, fourth, "c");
  CHECK(leader.applied < fourth.applied);
}

TEST_CASE("raft: a change of the members that did not become the group's is undone, also behind a trimmed log") {
  for (const bool restarts : {false, true}) {
    CAPTURE(restarts);
    world w(13);
    for (auto& p : w.peers) {
      p->log_memory_bytes_max = 20000;
      p->core->stop();
      p->start();
    }
    auto& old = elect(w);
    while (old.core->first_index() == 1) {
      if (!old.core->writing()) static_cast<void>(old.propose({std::string(500, 'x')}));
      for (auto& p : w.peers) p->core->set_applied(p->applied);
      w.step(false);
    }
    w.isolated = old.id;
    REQUIRE(old.core->add_member(4, "node-4", [](const result<void>&) {}).has_value());
    old.disk.complete_all();
    CHECK(old.core->members().size() == 4);
    // Who needs a copy of the state may be needed to agree on the change.
    REQUIRE(old.core->describe_state().has_value());
    CHECK(old.core->describe_state()->members.size() == 3);
    if (restarts) {
      old.crash(0);
      old.core->set_applied(old.disk.disk.snapshot->state_index);
    }
    CHECK(old.core->members().size() == 4);
    write(w, elect(w), "instead");
    w.isolated = 0;
    pass(w, 100);
    CHECK(old.core->members().size() == 3);
    CHECK(old.applied == w.leader()->applied);
    auto& next = *w.leader();
    bool added = false;
    REQUIRE(next.core->add_member(5, "node-5", [&](const result<void>& done) { added = done.has_value(); }).has_value());
    pass(w, 30);
    CHECK(added);
    CHECK(old.core->members() == next.core->members());
  }
}

TEST_CASE("raft: a leader says who needs more than its log") {
  world w(10);
  for (auto& p : w.peers) {
    p->log_memory_bytes_max = 20000;
    p->core->stop();
    p->start();
  }
  auto& leader = elect(w);
  auto& lost = *w.peers[leader.id % 3];
  w.isolated = lost.id;
  for (int i = 0; i < 400; ++i) {
    if (!leader.core->writing()) static_cast<void>(leader.propose({std::string(500, 'x')}));
    for (auto& p : w.peers) p->core->set_applied(p->applied);
    w.step(false);
  }
  REQUIRE(leader.core->first_index() > lost.core->last_index());
  CHECK(leader.behind.empty());
  w.isolated = 0;
  pass(w, 300);
  REQUIRE(w.leader());
  auto& giver = *w.leader();
  CHECK(giver.behind == std::set{lost.id});

  // It gets the state as it was at one moment. What was written since it gets from the log.
  const auto state = giver.core->describe_state();
  REQUIRE(state.has_value());
  w.isolated = lost.id;
  for (int i = 0; i < 5; ++i) write(w, giver, std::to_string(i));
  w.isolated = 0;
  lost.core->stop();
  lost.disk.disk = {lost.disk.disk.hard, *state, state->first_index, {}};
  lost.start();
  lost.core->set_applied(state->state_index);
  for (int i = 0; i < 50; ++i) {
    if (!giver.core->writing()) static_cast<void>(giver.propose({"more"}));
    w.step(false);
  }
  pass(w, 10);
  CHECK(lost.core->last_index() == giver.core->last_index());
  CHECK(lost.applied == giver.applied);
}

TEST_CASE("raft: nobody is removed without whom the others could decide nothing") {
  world w(1);
  auto& a = elect(w);
  const auto away = a.id % 3 + 1, there = away % 3 + 1;
  w.lets = [&](auto from, auto to) { return from != away && to != away; };
  pass(w, 200);
  REQUIRE(w.leader() == &a);
  const auto ignore = [](const result<void>&) {};
  CHECK(a.core->remove_member(there, ignore).error().code == ec::no_quorum);
  CHECK(a.core->remove_member(away, ignore).has_value());
  pass(w, 100);
  CHECK(a.core->members().size() == 2);
}

TEST_CASE("raft: followers hear of a commit with a heartbeat that is not due") {
  world w(1);
  auto& leader = elect(w);
  write(w, leader, "first");
  const auto applied_while_time_stands = [&w](std::uint64_t index) {
    for (int round = 0; round < 10; ++round) {
      for (auto& p : w.peers)
        if (p->disk.waiting()) p->disk.complete();
      w.deliver(false);
    }
    return std::ranges::count(w.peers, index, [](const auto& p) { return p->applied; });
  };
  const auto index = leader.propose({"second"}).value();
  CHECK(applied_while_time_stands(index) == 1);
  leader.core->beat();
  CHECK(applied_while_time_stands(index) == 3);
}

TEST_CASE("raft: a dead leader is replaced soon after one election timeout, by one election") {
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    CAPTURE(seed);
    world w(seed);
    auto& old = elect(w);
    write(w, old, "first");
    pass(w, static_cast<int>(seed));
    const auto term = old.core->term();
    const auto died_ms = w.time.now_ms;
    w.isolated = old.id;
    CHECK(elect(w).core->term() == term + 1);
    CHECK(w.time.now_ms - died_ms <= raft_options().election_timeout_ms * 14 / 10);
  }
}

TEST_CASE("raft: who lags gets the log in parts, and does not take itself for fresh before the last") {
  constexpr std::size_t log_bytes = 320'000, entry_bytes = 1000;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    CAPTURE(seed);
    world w(seed);
    for (auto& p : w.peers) {
      p->log_memory_bytes_max = log_bytes;
      p->crash(0);
    }
    auto& old = elect(w);
    for (int i = 0; i < 50; ++i) write(w, old, std::to_string(i) + std::string(entry_bytes, 'a'));
    w.isolated = old.id;
    REQUIRE(old.propose(std::vector<std::string>(30, "never committed")).has_value());
    auto& leader = elect(w);
    for (int i = 0; i < 100; ++i) write(w, leader, std::to_string(i) + std::string(entry_bytes, 'b'));
    const auto back_us = old.time.steady_us();
    w.isolated = 0;
    std::size_t largest = 0;
    for (int step = 0; step < 500 && old.applied < leader.applied; ++step) {
      CHECK(old.core->caught_up_us() <= back_us);
      w.step(seed % 2 == 0);
      for (const auto& letter : w.mail) largest = std::max(largest, letter.bytes.size());
    }
    CHECK(old.applied == leader.applied);
    CHECK(largest < log_bytes / 32 + 2 * entry_bytes);
  }
}
