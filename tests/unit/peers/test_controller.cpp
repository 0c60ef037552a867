// The controller's decisions that the simulator does not reach: group 0's members, leader balancing and placement.
#include <doctest/doctest.h>

#include "cluster/control/controller_core.hpp"

using namespace waggle;

namespace {

/// Node 1 leads three groups, which nodes 1 to 3 have.
struct three_nodes {
  three_nodes() {
    for (std::uint32_t i = 0; i < 3; ++i) {
      now.nodes[i + 1].reachable = true;
      now.groups.push_back(
          {.id = group_id(i), .leads = true, .leader = 1, .members = {{1, true}, {2, true}, {3, true}}});
    }
  }

  /// The effects of one kind in the next round. Batches with such an effect end only if `completes`.
  template <class Effect>
  std::vector<Effect> round(bool completes = true) {
    now.steady_us += 500'000;
    std::vector<Effect> found;
    for (std::deque<control_event> events(1); !events.empty(); events.pop_front())
      for (const auto& batch : core.step(events.front(), now)) {
        const auto before = found.size();
        for (const auto& one : batch.effects)
          if (const auto* wanted = std::get_if<Effect>(&one)) found.push_back(*wanted);
        if (completes || found.size() == before) events.push_back({batch.lane});
      }
    return found;
  }

  cluster_view now{.self = 1, .replication_factor = 3, .replace_after_us = 60'000'000, .all_moves = [] {
                     return std::vector<tenant_move>();
                   }};
  controller_core core;
};

}  // namespace

TEST_CASE_FIXTURE(three_nodes,
                  "controller: a node outside group 0 is removed in the second round, but not during a join") {
  now.nodes[4] = {};
  now.admitting = true;
  for (int i = 0; i < 3; ++i) CHECK(round<effect::remove_node>().empty());
  now.admitting = false;
  CHECK(round<effect::remove_node>().empty());
  CHECK(round<effect::remove_node>().at(0).node == 4);
}

TEST_CASE_FIXTURE(three_nodes,
                  "controller: leadership is shared after ten uneven rounds, and not with a draining node") {
  now.nodes[2].draining = true;
  for (int i = 0; i < 9; ++i) CHECK(round<effect::change_replica>().empty());
  const auto change = round<effect::change_replica>().at(0);
  CHECK((change.what == change_member::act::lead && change.node == 3));
}

TEST_CASE_FIXTURE(three_nodes, "controller: a group that waits for a learner is not asked again and delays no other") {
  for (const std::uint32_t group : {1, 2}) {
    now.groups[group].members[2].votes = false;
    const auto changes = round<effect::change_replica>(false);
    REQUIRE(changes.size() == 1);
    CHECK(changes[0].group.value == group);
  }
}

TEST_CASE_FIXTURE(three_nodes, "controller: a move that waits for a warm replica neither aborts nor holds requests") {
  now.move = tenant_move{.from = group_id(1), .to = group_id(2)};
  for (const std::uint32_t group : {1, 2}) now.groups[group].placement = placement_book::entry{{.nodes = {1, 2, 3}}, 7};
  move_protocol protocol;
  const auto reach_question = [&] {
    REQUIRE(std::holds_alternative<effect::log_residence>(protocol.step("", now).at(0)));
    REQUIRE(std::holds_alternative<move_question>(protocol.step("", now).at(0)));
  };
  for (int i = 0; i < 20; ++i) {
    reach_question();
    CHECK(protocol.step(std::string("Node 1 ") + move_awaits_warm_replica, now).empty());
  }
  reach_question();
  const auto next = protocol.step("", now);
  CHECK(std::get<effect::write_records>(next.at(0)).move->now == tenant_move::phase::crossing);
}

TEST_CASE_FIXTURE(three_nodes, "controller: placement is repaired, but not while a tenant's move holds replicas") {
  now.groups[1].placement = placement_book::entry{{.nodes = {1, 2}}, 7};
  now.move = tenant_move{.from = group_id(1), .to = group_id(2)};
  for (int i = 0; i < 3; ++i) CHECK(round<effect::write_records>().empty());
  now.move.reset();
  const auto put = std::get<put_record_op>(round<effect::write_records>().at(0).records.at(0));
  CHECK(put.value == put_placement(group_id(1), {{1, 2, 3}, {1, 2}}, 7).value);
}

TEST_CASE_FIXTURE(three_nodes,
                  "controller: an objection at any step of the cutover leaves the tenant in its old group") {
  now.move = tenant_move{.now = tenant_move::phase::crossing, .from = group_id(1), .to = group_id(2)};
  for (int failing = 0; failing <= 3; ++failing) {
    move_protocol protocol;
    auto next = protocol.step("", now);
    for (int step = 0; !std::holds_alternative<effect::write_records>(next.at(0)); ++step)
      next = protocol.step(step == failing ? "no" : "", now);
    CHECK(std::get<effect::write_records>(next[0]).move->home.value == (failing < 3 ? 1 : 2));
  }
}
