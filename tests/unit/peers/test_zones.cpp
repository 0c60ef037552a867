// Zones in the placement of replicas, and the voters of group 0.
#include <doctest/doctest.h>

#include "cluster/control/control_voters.hpp"
#include "storage/apply/home_group.hpp"

using namespace waggle;

namespace {

/// One letter per node. All vote, as in a cluster of release 0.2.0.
cluster_view nodes_in_zones(const std::string& zones) {
  cluster_view now{.self = 1, .steady_us = 100'000'000};
  now.groups.emplace_back();
  for (std::uint64_t id = 1; id <= zones.size(); ++id) {
    now.nodes[id] = {.reachable = true, .heard_us = now.steady_us, .zone = zones.substr(id - 1, 1)};
    now.groups.front().members.push_back({id, true});
  }
  return now;
}

/// Their zones, sorted, once nothing changes any more.
std::string settled_voters(cluster_view& now, int least = 5) {
  auto& members = now.groups.front().members;
  for (int changes = 0;; ++changes) {
    const auto next = choose_control_voters(now, 1);
    if (next.empty()) break;
    REQUIRE(changes < 30);
    const auto& change = std::get<effect::change_replica>(next.front());
    members[change.node - 1].votes = change.what == change_member::act::vote;
    members[change.node - 1].stands_by = !members[change.node - 1].votes;
    CHECK(std::ranges::count_if(members, &group_member::votes) >= least);
  }
  std::string zones;
  for (const auto& m : members)
    if (m.votes) zones += now.node(m.id).zone;
  return zones;
}

}  // namespace

TEST_CASE("group 0: five voters over the zones, and a silent one is replaced") {
  auto now = nodes_in_zones("aaaabbbccc");
  CHECK(settled_voters(now) == "aabbc");
  for (const std::uint64_t id : {5, 6, 7}) now.nodes[id].reachable = false;
  CHECK(settled_voters(now) == "aabbc");
  now.steady_us += 60'000'000;
  CHECK(settled_voters(now) == "aaacc");
  auto three = nodes_in_zones("aab");
  CHECK(settled_voters(three) == "aab");
}

TEST_CASE("group 0: of three zones, none has half of the voters") {
  for (const auto* zones : {"aabc", "abbbc", "abccccc"}) {
    auto now = nodes_in_zones(zones);
    CHECK(settled_voters(now, 3) == "abc");
  }
  auto now = nodes_in_zones("aaabc");
  CHECK(settled_voters(now, 3) == "abc");
  now.nodes[5].reachable = false;
  now.steady_us += 60'000'000;
  CHECK(settled_voters(now, 3) == "aaabc");
  now.nodes[5].reachable = true;
  CHECK(settled_voters(now, 3) == "abc");
  for (const std::string zones : {"abcd", "aabcd", "aabbc", "aabb"}) {
    auto even = nodes_in_zones(zones);
    CHECK(settled_voters(even) == zones);
  }
}

TEST_CASE("placement: replicas leave a shared zone, and evenness never puts two into one") {
  placement_rules rules{.able = {1, 2, 3, 4, 5, 6}, .evenly = true};
  rules.zones = {{1, "a"}, {2, "a"}, {3, "a"}, {4, "a"}, {5, "b"}, {6, "c"}};
  std::map<group_id, node_numbers> groups;
  for (std::uint32_t group = 1; group <= 8; ++group) groups[group_id(group)] = {1, 2, 3};
  for (const auto& move : plan_replicas(groups, rules)) move_replica(groups[move.group], move);
  std::map<std::uint64_t, int> load;
  for (const auto& [group, nodes] : groups)
    for (const auto id : nodes) ++load[id];
  CHECK((load == std::map<std::uint64_t, int>{{1, 2}, {2, 2}, {3, 2}, {4, 2}, {5, 8}, {6, 8}}));
  CHECK(plan_replicas(groups, rules).empty());
}

TEST_CASE("group 0 of a new cluster is nobody's home, unless it is the only group") {
  std::map<std::uint32_t, int> tenants;
  for (int i = 1; i < 7000; ++i) {
    tenant_id one;
    one.bytes[0] = static_cast<std::uint8_t>(i);
    one.bytes[9] = static_cast<std::uint8_t>(i >> 8);
    ++tenants[home_group(one, {8, true}).value];
    CHECK(home_group(one, {1, true}) == group_id{});
  }
  CHECK(tenants.size() == 7);
  for (std::uint32_t group = 1; group < 8; ++group) CHECK(tenants[group] > 800);
  CHECK(home_group({}, {8, true}) == group_id{});
}
