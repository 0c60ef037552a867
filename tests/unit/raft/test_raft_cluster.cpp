// Three cores on a seeded, lossy network: messages as bytes, elections, truncation, restarts.
#include <doctest/doctest.h>

#include <random>

#include "raft_world.hpp"

using namespace waggle;
using test::memory_storage;
using test::world;

TEST_CASE("raft: three voters elect one leader and agree") {
  world w(1);
  CHECK(w.leader() == nullptr);  // nobody leads without a vote
  for (int i = 0; i < 500 && !w.leader(); ++i) w.step(false);
  auto* leader = w.leader();
  REQUIRE(leader);
  const auto first = leader->propose({"a", "b"});
  REQUIRE(first.has_value());
  for (int i = 0; i < 50; ++i) w.step(false);
  for (auto& p : w.peers) {
    CHECK(p->applied == *first + 1);
    CHECK(p->core->leader_id() == leader->id);
    CHECK(p->core->term() == leader->core->term());
    if (p.get() != leader) CHECK(p->core->propose({"x"}).error().code == ec::no_quorum);
  }
  CHECK(w.acked.size() == 2);
}

TEST_CASE("raft: an entry that travels for many election timeouts costs neither the term nor the lease") {
  world w(1);
  for (int i = 0; i < 500; ++i) w.step(false);
  auto* leader = w.leader();
  REQUIRE(leader);
  const auto term = leader->core->term();
  for (auto& p : w.peers)
    if (p.get() != leader) leader->backlog.try_emplace(p->id);
  const auto index = leader->propose({std::string(10000, 'e')});
  REQUIRE(index.has_value());
  for (int i = 0; i < 500; ++i) {
    w.step(false);
    REQUIRE(leader->has_lease());
  }
  CHECK(w.acked.empty());
  int copies = 0;
  for (const auto& lane : leader->backlog)
    for (const auto& message : lane.second) copies += message.size() > 10000;
  CHECK(copies == 2);
  leader->end_backlog();
  for (int i = 0; i < 500; ++i) w.step(false);
  for (auto& p : w.peers) {
    CHECK(p->applied == *index);
    CHECK(p->core->term() == term);
  }
}

TEST_CASE("raft: a keepalive neither commits nor acknowledges a deposed leader's entries") {
  world w(2);
  for (int i = 0; i < 500; ++i) w.step(false);
  auto* old = w.leader();
  REQUIRE(old);
  w.isolated = old->id;
  const auto stale = old->propose({"never", "never", "never"});
  REQUIRE(stale.has_value());
  for (int i = 0; i < 500; ++i) w.step(false);
  auto* next = w.leader();
  REQUIRE(next);
  const auto index = next->propose({"instead"});
  REQUIRE(index.has_value());
  next->backlog.try_emplace(old->id);
  w.step(false);
  w.isolated = 0;
  for (int i = 0; i < 200; ++i) w.step(false);
  CHECK(old->core->leader_id() == next->id);
  CHECK(old->core->commit_index() < *stale);
  CHECK(next->core->matched(old->id) < *stale);
  next->end_backlog();
  for (int i = 0; i < 500; ++i) w.step(false);
  CHECK(old->applied == *index);
}

TEST_CASE("raft: without a majority nothing is acked, and the isolated leader steps down and says so") {
  world w(2);
  for (int i = 0; i < 500 && !w.leader(); ++i) w.step(false);
  auto* old = w.leader();
  REQUIRE(old);
  w.isolated = old->id;
  const auto first = old->propose({"never"});
  REQUIRE(first.has_value());
  for (int i = 0; i < 500; ++i) w.step(false);
  CHECK_FALSE(old->core->is_leader());
  CHECK(old->open.empty());
  CHECK(w.acked.empty());
  auto* next = w.leader();
  REQUIRE(next);
  CHECK(next->core->term() > 1);
  const auto second = next->core->propose({"instead"});
  REQUIRE(second.has_value());
  w.isolated = 0;
  for (int i = 0; i < 500; ++i) w.step(false);
  CHECK(old->applied == *second);  // its own entry was truncated
  CHECK(w.truth.at(*second) == "instead");
}

TEST_CASE("raft: partitions, loss, failing disks and restarts: logs agree, acked entries stay") {
  for (std::uint64_t seed = 1; seed <= 25; ++seed) {
    CAPTURE(seed);
    world w(seed);
    int serial = 0;
    for (int step = 0; step < 3000; ++step) {
      w.step(true);
      if (step % 300 == 100) w.isolated = w.random() % 4;
      if (step % 300 == 250) w.isolated = 0;
      auto& p = *w.peers[w.random() % 3];
      if (p.core->is_leader() && w.random() % 3 == 0) {
        std::vector<std::string> entries;
        for (auto k = w.random() % 3 + 1; k > 0; --k) entries.push_back("entry " + std::to_string(++serial));
        static_cast<void>(p.propose(entries));
      }
      if (w.random() % 500 == 0) {
        auto& victim = *w.peers[w.random() % 3];
        if (victim.disk.waiting() && w.random() % 2) {
          victim.disk.fail(w.random() % 2, failure(ec::io_error));
        } else {
          victim.crash(w.random() % 3);
        }
      }
      for (auto& q : w.peers) {
        if (q->core->failed() || w.random() % 2000 == 0) {
          q->core->stop();
          REQUIRE(q->open.empty());
          q->core.reset();
          q->start();
        }
      }
    }
    w.isolated = 0;
    for (auto& p : w.peers) p->disk.complete_all();
    for (int i = 0; i < 500; ++i) w.step(false);
    REQUIRE(w.leader());
    const auto last = w.leader()->core->propose({"last"});
    REQUIRE(last.has_value());
    for (int i = 0; i < 500; ++i) w.step(false);
    for (auto& p : w.peers) CHECK(p->applied == *last);
    for (const auto& [index, data] : w.acked) CHECK(w.truth.at(index) == data);
    CHECK(w.acked.size() > 50);
  }
}

TEST_CASE("raft: messages that aren't are dropped") {
  world w(3);
  for (int i = 0; i < 500 && !w.leader(); ++i) w.step(false);
  REQUIRE(w.leader());
  auto& core = *w.leader()->core;
  REQUIRE(w.leader()->propose({"a", "bb", ""}).has_value());
  w.deliver(false);
  for (int i = 0; i < 20 && w.mail.empty(); ++i) w.step(false);
  REQUIRE_FALSE(w.mail.empty());
  const auto good = w.mail.front().bytes;
  auto& target = *w.peers[w.mail.front().to - 1]->core;
  for (std::size_t n = 0; n < good.size(); ++n)
    CHECK(target.on_message(w.mail.front().from, good.substr(0, n)).has_error());
  CHECK(target.on_message(w.mail.front().from, good + "x").has_error());
  CHECK(target.on_message(0, good).has_error());
  CHECK(core.on_message(w.leader()->id, good).has_error());  // from itself
  std::mt19937_64 random(5);
  int accepted = 0;
  for (int i = 0; i < 20000; ++i) {
    std::string noise(random() % 60, '\0');
    for (auto& c : noise) c = static_cast<char>(random());
    if (!noise.empty()) noise[0] = 1;
    if (noise.size() > 1) noise[1] = 1;  // append entries, the one with structure
    if (noise.size() > 2) noise[2] = static_cast<char>(random() % 4);
    memory_storage disk;
    accepted += target.on_message(99, noise).has_value();
  }
  CHECK(accepted < 20000);
  CHECK(target.on_message(w.mail.front().from, good).has_value());
  target.stop();
  CHECK(target.on_message(w.mail.front().from, good).error().code == ec::shutting_down);
}
