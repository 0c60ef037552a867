// A keepalive keeps the term and the lease, and says nothing about the log (ADR 0071).
#include <doctest/doctest.h>

#include "cluster/raft/message_codec.hpp"
#include "raft_world.hpp"

using namespace waggle;

namespace {

void pass_ms(test::world& w, int ms) {
  for (const auto end = w.time.now_ms + ms; w.time.now_ms < end;) w.step(false);
}

test::peer& hand_lead_to(test::world& w, std::uint64_t id) {
  pass_ms(w, 10'000);
  auto* leader = w.leader();
  if (leader && leader->id != id) REQUIRE(leader->core->transfer(id).has_value());
  pass_ms(w, 2000);
  REQUIRE(w.peers[id - 1]->core->settled());
  return *w.peers[id - 1];
}

void block_entries(test::peer& of_first) {
  of_first.backlog.try_emplace(2);
  of_first.backlog.try_emplace(3);
}

}  // namespace

TEST_CASE("raft keepalive: a message of the leader's earlier term acknowledges no entry that is still being stored") {
  test::world w(1);
  auto& leader = hand_lead_to(w, 1);
  leader.backlog.try_emplace(2);
  w.mail.clear();
  leader.core->beat();
  std::vector<std::string> late;
  for (const auto& letter : w.mail)
    if (letter.to == 2) late.push_back(letter.bytes);
  REQUIRE(late.size() == 1);
  raft_message from_start{.type = RAFT_APPEND_ENTRIES};
  from_start.append_entries = raft_append_entries{};
  from_start.append_entries.term = leader.core->term();
  REQUIRE(encode_raft_message(from_start, "node-1", 1, late.emplace_back()));
  leader.end_backlog();
  hand_lead_to(w, 3);
  hand_lead_to(w, 1);

  auto& follower = *w.peers[1];
  follower.disk_stalls = w.peers[2]->disk_stalls = true;
  const auto index = leader.propose({"on one disk"}).value();
  pass_ms(w, 300);
  REQUIRE(follower.core->last_index() == index);
  for (const auto& message : late) {
    REQUIRE(follower.core->on_message(1, message).has_value());
    pass_ms(w, 300);
    CHECK(leader.core->matched(2) < index);
    CHECK(leader.core->commit_index() < index);
  }
  follower.disk_stalls = false;
  pass_ms(w, 300);
  CHECK(w.acked.contains(index));
}

TEST_CASE("raft keepalive: the leader ignores the length of the log in its result") {
  test::world w(2);
  w.promise_nothing = {2, 3};
  auto& leader = hand_lead_to(w, 1);
  const auto term = leader.core->term();
  w.peers[1]->disk_stalls = w.peers[2]->disk_stalls = true;
  const auto index = leader.propose({"on one disk"}).value();
  block_entries(leader);
  // As release 0.1.0 answers a keepalive of an earlier term: with an entry that it has in memory only.
  raft_message answer{.type = RAFT_APPEND_ENTRIES_RESULT};
  answer.append_entries_result = {0, term, keepalive_index, index};
  std::string bytes;
  REQUIRE(encode_raft_message(answer, "node-2", 0, bytes));
  pass_ms(w, 10'000);
  REQUIRE(leader.core->on_message(2, bytes).has_value());
  CHECK(leader.core->is_leader());
  CHECK(leader.core->term() == term);
  CHECK(leader.core->matched(2) == index - 1);
  for (const auto& node : w.peers) CHECK(node->core->commit_index() == index - 1);
}

TEST_CASE("raft keepalive: the lease that it has renewed ends before another node leads") {
  test::world w(3);
  auto& leader = hand_lead_to(w, 1);
  block_entries(leader);
  pass_ms(w, 5000);
  REQUIRE(leader.has_lease());
  w.isolated = 1;
  for (int i = 0; i < 1000 && !w.leader(); ++i) w.step(false);
  REQUIRE(w.leader());
  CHECK_FALSE(leader.has_lease());
}

TEST_CASE("raft keepalive: a follower counts as fresh by the messages that were overtaken, not by the keepalives") {
  test::world w(4);
  auto& leader = hand_lead_to(w, 1);
  const auto& follower = *w.peers[1]->core;
  leader.backlog.try_emplace(2);
  const auto blocked_us = w.time.steady_us();
  const auto index = leader.propose({"committed without it"}).value();
  pass_ms(w, 3000);
  REQUIRE(w.acked.contains(index));
  CHECK(follower.commit_index() < index);
  CHECK(follower.caught_up_us() <= blocked_us);

  // The entry first, so that it is stored when the heartbeats arrive. The lane stays busy.
  for (auto& message : std::exchange(leader.backlog[2], {})) {
    leader.send_ahead(2, std::move(message));
    pass_ms(w, 60);
  }
  CHECK(follower.commit_index() == index);
  CHECK(follower.caught_up_us() > blocked_us + 2'000'000);
}
