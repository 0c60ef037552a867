// The safety of votes, campaigns, truncation, configurations and leases. Some tests play a node's peers themselves.
// C-raft's messages begin with a version, which the wire format does not have.
#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <cstring>

#include "cluster/raft/member_codec.hpp"
#include "cluster/raft/message_codec.hpp"
#include "raft_world.hpp"

using namespace waggle;
using test::peer;
using test::world;

namespace {

void run(world& w, int ms) {
  for (const auto end = w.time.now_ms + ms; w.time.now_ms < end;) w.step(false);
}

void run_until(world& w, const std::function<bool()>& done) {
  for (int i = 0; i < 2000 && !done(); ++i) w.step(false);
  REQUIRE(done());
}

/// Makes node 1 the leader.
peer& lead(world& w) {
  auto& first = *w.peers[0];
  run_until(w, [&] { return w.leader() && w.leader()->core->settled(); });
  run(w, 500);
  if (w.leader() != &first) REQUIRE(w.leader()->core->transfer(1).has_value());
  run_until(w, [&] { return first.core->settled(); });
  run(w, 500);
  return first;
}

void restart(peer& node, int election_timeout_ms) {
  node.election_timeout_ms = election_timeout_ms;
  node.crash(9);
}

void tell(peer& node, std::uint64_t from, const raft_message& message, std::int64_t stamp_us = 0) {
  std::string bytes;
  REQUIRE(encode_raft_message(message, "node-" + std::to_string(from), stamp_us, bytes));
  REQUIRE(node.core->on_message(from, bytes).has_value());
}

/// One command of `entry_term`.
void append(peer& node, std::uint64_t from, raft_append_entries head, raft_term entry_term, std::string data,
            std::int64_t stamp_us = 1) {
  raft_entry entry{entry_term, RAFT_COMMAND, {data.data(), data.size()}, nullptr};
  head.entries = &entry;
  head.n_entries = 1;
  tell(node, from, {.type = RAFT_APPEND_ENTRIES, .append_entries = head}, stamp_us);
}

/// What `read` finds in the undelivered messages of one type.
template <class Read>
std::vector<std::uint64_t> posted(const world& w, int type, Read read) {
  std::vector<std::uint64_t> found;
  for (const auto& letter : w.mail) {
    decoded_raft_message decoded;
    REQUIRE(decoded.decode(letter.from, letter.bytes));
    if (decoded.message().type == type) found.push_back(static_cast<std::uint64_t>(read(decoded)));
  }
  return found;
}

bool is_posted(const world& w, int type) {
  return !posted(w, type, [](const auto&) { return 0; }).empty();
}

/// Node 1 loses its quorum while a transfer to node 2 is open.
peer& step_down_during_transfer(world& w) {
  auto& old = lead(w);
  w.lets = [](auto, auto) { return false; };
  REQUIRE(old.core->transfer(2).has_value());
  tell(old, 3, {.type = RAFT_APPEND_ENTRIES_RESULT, .append_entries_result = {0, old.core->term() + 1, 1, 1}});
  REQUIRE_FALSE(old.core->is_leader());
  w.mail.clear();
  return old;
}

}  // namespace

TEST_CASE("raft safety: a node that is storing a membership change does not lose it to a campaign") {
  world w(1);
  auto& old = lead(w);
  auto& slow = *w.peers[1];
  slow.disk_stalls = true;
  w.add();
  REQUIRE(old.core->add_member(4, "node-4", [](const result<void>&) {}).has_value());
  run(w, 200);
  REQUIRE(old.core->members_committed());

  SUBCASE("the leader waits with TimeoutNow") {
    REQUIRE(old.core->transfer(slow.id).has_value());
    CHECK_FALSE(is_posted(w, RAFT_TIMEOUT_NOW));
    run(w, 200);
  }
  SUBCASE("a leader of release 0.1.0 does not wait") {
    w.isolated = old.id;
    const auto term = old.core->term();
    tell(slow, old.id, {.type = RAFT_TIMEOUT_NOW, .timeout_now = {0, term, old.core->last_index(), term}});
    old.core->stop();
    run(w, 200);
  }
  SUBCASE("its election timeout passes") {
    w.isolated = old.id;
    w.peers[2]->ticks = false;
    run(w, 4000);
    CHECK(slow.core->leader_id() == 0);
  }
  const auto stored_ms = w.time.now_ms;
  slow.disk_stalls = false;
  run_until(w, [&] { return slow.core->settled(); });
  CHECK(slow.core->members().size() == 4);
  if (w.peers[2]->ticks) CHECK(w.time.now_ms - stored_ms < 500);  // a transfer waits for no timeout
}

TEST_CASE("raft safety: a transfer without a target goes to the voter that has stored most") {
  world w(2);
  auto& old = lead(w);
  w.peers[1]->disk_stalls = true;
  REQUIRE(old.propose({"x"}).has_value());
  run(w, 200);
  REQUIRE(old.core->transfer(0).has_value());
  run(w, 500);
  CHECK(w.peers[2]->core->settled());
}

TEST_CASE("raft safety: the target of a transfer gets no second vote in a term") {
  world w(3);
  auto& old = step_down_during_transfer(w);
  const auto term = old.core->term() + 1;
  for (const raft_id candidate : {3, 2, 3}) {
    w.mail.clear();
    tell(old, candidate,
         {.type = RAFT_REQUEST_VOTE,
          .request_vote = {0, term, candidate, old.core->last_index(), term - 1, true, false}});
    const auto votes =
        posted(w, RAFT_REQUEST_VOTE_RESULT, [](const auto& m) { return m.message().request_vote_result.vote_granted; });
    CHECK(std::ranges::count(votes, 1U) == (candidate == 3 ? 1 : 0));
  }
}

TEST_CASE("raft safety: a leader that is re-elected during its own transfer begins its term with a barrier") {
  world w(4);
  auto& old = step_down_during_transfer(w);
  const auto term = old.core->term(), last = old.core->last_index();
  tell(old, 3, {.type = RAFT_APPEND_ENTRIES, .append_entries = {0, term, last, term - 1, last}});
  tell(old, 3, {.type = RAFT_TIMEOUT_NOW, .timeout_now = {0, term, last, term - 1}});
  w.lets = [](auto, auto) { return true; };
  run(w, 400);
  REQUIRE(old.core->is_leader());
  CHECK(old.core->commit_index() == last + 1);
}

TEST_CASE("raft safety: barriers and configurations hold nothing of the heap") {
  raft_heap dirty{nullptr, [](void*, std::size_t n) { return std::memset(std::malloc(n), 0xA5, n); },
                  [](void*, void* p) { std::free(p); },
                  [](void*, std::size_t count, std::size_t n) { return std::calloc(count, n); },
                  [](void*, void* p, std::size_t n) { return std::realloc(p, n); }};
  raft_heap_set(&dirty);
  const std::shared_ptr<void> restore(nullptr, [](void*) { raft_heap_set_default(); });
  world w(5);
  auto& leader = lead(w);
  REQUIRE(leader.core->remove_member(3, [](const result<void>&) {}).has_value());
  run(w, 200);
  REQUIRE(leader.disk.disk.entries.size() >= 3);
  for (const auto& entry : leader.disk.disk.entries) CHECK(entry.data.find('\xA5') == std::string::npos);
}

TEST_CASE("raft safety: a lease ends before a new leader begins, whatever the election timeouts are") {
  world w(6);
  int follower_ms = 200;
  SUBCASE("the followers' are shorter") {}
  SUBCASE("the followers run release 0.1.0") { w.promise_nothing = {2, 3}; }
  SUBCASE("the followers restart with shorter ones") { follower_ms = 6000; }
  for (auto& node : w.peers) restart(*node, node->id == 1 ? 6000 : follower_ms);
  auto& old = lead(w);
  run_until(w, [&] { return old.has_lease(); });
  w.isolated = old.id;
  if (follower_ms != 200)
    for (const auto i : {1, 2}) restart(*w.peers[i], 200);
  run_until(w, [&] { return w.leader() && w.leader()->core->settled(); });
  CHECK_FALSE(old.has_lease());
}

TEST_CASE("raft safety: a leader keeps its lease among followers of release 0.1.0 by more heartbeats") {
  world w(7);
  auto& leader = lead(w);
  CHECK(leader.core->heartbeat_ms_max() == 500);
  w.promise_nothing = {2, 3};
  for (int i = 0; i < 10; ++i) {
    w.time.now_ms += 1;
    leader.core->beat();
    w.deliver(false);
    w.deliver(false);
    w.time.now_ms += leader.core->heartbeat_ms_max();
    CHECK(leader.has_lease());
  }
}

TEST_CASE("raft safety: the stamp of a message that is dropped for memory is not echoed") {
  world w(8);
  auto& node = *w.peers[0];
  node.log_memory_bytes_max = 1000;
  node.crash(0);
  append(node, 2, {0, 2, 1, 1, 1}, 2, std::string(3000, 'x'), 100);
  append(node, 2, {0, 2, 2, 2, 1}, 2, "dropped", 200);
  REQUIRE(node.core->last_index() == 2);
  node.disk.complete_all();
  CHECK(posted(w, RAFT_APPEND_ENTRIES_RESULT, [](const auto& m) { return m.stamp_us(); }) ==
        std::vector<std::uint64_t>{100});
}

TEST_CASE("raft safety: an entry that is replaced and comes back while it is being stored counts once") {
  world w(9);
  auto& node = *w.peers[0];
  append(node, 2, {0, 2, 1, 1, 1}, 2, "first");
  append(node, 3, {0, 3, 1, 1, 1}, 3, "rival");
  append(node, 2, {0, 4, 1, 1, 1}, 2, "first");
  append(node, 2, {0, 4, 2, 2, 1}, 4, "not yet stored");
  while (node.disk.waiting() > 1) node.disk.complete();
  const auto acknowledged = [&w] {
    return posted(w, RAFT_APPEND_ENTRIES_RESULT,
                  [](const auto& m) { return m.message().append_entries_result.last_log_index; })
        .back();
  };
  CHECK(acknowledged() <= node.disk.disk.entries.size());
  node.disk.complete();
  CHECK(acknowledged() == 3);
}

TEST_CASE("raft safety: a configuration that is not the first entry of its message is undone with its own entry") {
  world w(10);
  auto& node = *w.peers[0];
  auto without_node = encode_members({{2, "node-2", raft_role::voter}, {3, "node-3", raft_role::voter}}).value();
  std::string command = "stays";
  std::array entries{raft_entry{2, RAFT_COMMAND, {command.data(), command.size()}, nullptr},
                     raft_entry{2, RAFT_CHANGE, {without_node.data(), without_node.size()}, nullptr}};
  tell(node, 2, {.type = RAFT_APPEND_ENTRIES, .append_entries = {0, 2, 1, 1, 1, entries.data(), 2}});
  CHECK(node.core->members_index() == 3);
  append(node, 3, {0, 3, 2, 2, 1}, 3, "instead");
  node.disk.complete_all();
  CHECK(node.core->members().size() == 3);
  // Only a voter campaigns, and that is for the library to say.
  tell(node, 3, {.type = RAFT_TIMEOUT_NOW, .timeout_now = {0, 3, 3, 3}});
  CHECK(is_posted(w, RAFT_REQUEST_VOTE));
}

TEST_CASE("raft safety: the last voter of a group leads in a term of its own") {
  world w(11);
  auto& old = lead(w);
  const auto ignore = [](const result<void>&) {};
  REQUIRE(old.core->remove_member(3, ignore).has_value());
  run(w, 200);
  REQUIRE(old.core->assign_role(old.id, raft_role::standby, ignore).has_value());
  const auto term = old.core->term();
  auto& last = *w.peers[1];
  run_until(w, [&] { return last.core->settled(); });
  CHECK(last.core->term() > term);
  const auto index = last.propose({"x"}).value();
  run(w, 300);
  CHECK(old.applied == index);
}

TEST_CASE("raft safety: a member votes before it has heard of its promotion") {
  world w(13);
  auto& first = lead(w);
  const auto ignore = [](const result<void>&) {};
  REQUIRE(first.core->remove_member(3, ignore).has_value());
  run(w, 200);
  REQUIRE(first.core->assign_role(2, raft_role::standby, ignore).has_value());
  run(w, 200);
  w.isolated = 2;
  REQUIRE(first.core->assign_role(2, raft_role::voter, ignore).has_value());
  run(w, 100);
  first.crash(9);
  REQUIRE(first.core->role_of(2) == raft_role::voter);
  REQUIRE(w.peers[1]->core->role_of(2) == raft_role::standby);
  w.isolated = 0;
  run_until(w, [&] { return first.core->settled(); });
  const auto index = first.propose({"x"}).value();
  run(w, 300);
  CHECK(w.peers[1]->applied == index);
}

TEST_CASE("raft safety: a standby keeps its promise, votes once in a term, and only for a longer log") {
  world w(14);
  auto& leader = lead(w);
  auto& standby = *w.peers[1];
  REQUIRE(leader.core->assign_role(2, raft_role::standby, [](const result<void>&) {}).has_value());
  run(w, 300);
  const auto term = standby.core->term(), last = standby.core->last_index();
  const auto grants = [&](std::uint64_t candidate, std::uint64_t log_end) {
    w.mail.clear();
    tell(standby, candidate, {.type = RAFT_REQUEST_VOTE, .request_vote = {0, term + 1, candidate, log_end, term}});
    const auto granted = [](const auto& one) { return one.message().request_vote_result.vote_granted; };
    return posted(w, RAFT_REQUEST_VOTE_RESULT, granted) == std::vector<std::uint64_t>{1};
  };
  CHECK_FALSE(grants(3, last + 1));
  w.time.now_ms += 1100;
  CHECK_FALSE(grants(3, last - 1));
  CHECK(grants(3, last + 1));
  CHECK(standby.disk.disk.hard == raft_hard_state{term + 1, 3});
  CHECK_FALSE(grants(1, last + 1));
  CHECK(grants(3, last + 1));
}

TEST_CASE("raft safety: ticks in quick succession delay no write") {
  world w(12);
  auto& leader = lead(w);
  for (int i = 0; i < 3; ++i) {
    w.time.now_ms += 1;
    leader.core->beat();
  }
  // No time passes, so no heartbeat is due.
  const auto index = leader.propose({"x"}).value();
  for (int i = 0; i < 4; ++i) {
    for (auto& node : w.peers) node->disk.complete_all();
    w.deliver(false);
  }
  CHECK(leader.applied == index);
}

TEST_CASE("raft safety: a follower with a snapshot of an earlier term continues after it") {
  world w(13);
  for (auto& node : w.peers) {
    node->log_memory_bytes_max = 20'000;
    node->crash(0);
  }
  auto& leader = lead(w);
  auto& lagging = *w.peers[2];
  w.isolated = lagging.id;
  for (int i = 0; i < 400; ++i) {
    if (!leader.core->writing()) REQUIRE(leader.propose({std::string(500, 'x')}).has_value());
    for (auto& node : w.peers) node->core->set_applied(node->applied);
    w.step(false);
  }
  run(w, 200);
  const auto state = leader.core->describe_state().value();
  REQUIRE(leader.core->first_index() > lagging.core->last_index());
  REQUIRE(leader.core->transfer(2).has_value());
  run_until(w, [&] { return w.peers[1]->core->settled(); });
  lead(w);
  const auto index = leader.propose({"after the snapshot"}).value();
  w.isolated = 0;
  run_until(w, [&] { return leader.behind.contains(lagging.id); });

  lagging.core->stop();
  lagging.disk.disk = {lagging.disk.disk.hard, state, state.first_index, {}};
  lagging.start();
  w.mail.clear();
  leader.behind.clear();
  run(w, 500);
  CHECK(lagging.applied == index);
  CHECK(leader.behind.empty());
}
