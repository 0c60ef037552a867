// The decisions of a growing cluster: where added groups start, which tenants move, and how a collection splits.
#include <doctest/doctest.h>

#include <fstream>

#include "actors/sharding/split_policy.hpp"
#include "cluster/control/added_groups.hpp"
#include "cluster/control/tenant_balance.hpp"
#include "storage/log/operation.hpp"

using namespace waggle;

namespace {

cluster_view five_nodes_in_one_group() {
  cluster_view now{.self = 1, .replication_factor = 3};
  now.groups.emplace_back();
  for (std::uint64_t id = 1; id <= 5; ++id) {
    now.nodes[id].reachable = true;
    now.groups.front().members.push_back({id, true});
  }
  return now;
}

std::vector<record_change> changes_to_add(const cluster_view& now, std::uint32_t count) {
  const auto records = add_group_records(now, count);
  REQUIRE(records.has_value());
  std::vector<record_change> changes;
  for (const auto& op : *records) {
    const auto& put = std::get<put_record_op>(op);
    changes.push_back({put.space, put.key, put.value, 1});
  }
  return changes;
}

}  // namespace

TEST_CASE("added groups: replicas are even, and avoid draining nodes") {
  auto now = five_nodes_in_one_group();
  now.nodes[2].draining = true;
  const auto added = added_groups_in(changes_to_add(now, 5));
  REQUIRE(added.has_value());
  std::vector<int> replicas(6);
  for (const auto& [group, voters] : *added)
    for (const auto node : voters) ++replicas[node];
  CHECK((replicas == std::vector{0, 3, 0, 3, 3, 3}));
  CHECK(changes_to_add(now, 1).empty());
}

TEST_CASE("added groups: the record has the golden bytes, and an unknown version is refused") {
  std::string golden;
  std::ifstream("tests/golden/added_group_v1.json") >> golden;
  auto changes = changes_to_add(five_nodes_in_one_group(), 2);
  CHECK(*changes.front().value == golden);
  changes.front().value = R"({"version":2,"voters":[1]})";
  CHECK(!added_groups_in(changes).has_value());
}

TEST_CASE("added groups: a rebalance completes only after its tenants have moved") {
  auto now = five_nodes_in_one_group();
  now.balance = rebalancing{rebalancing::state::running};
  CHECK(next_placement(now, 0).size() == 1);
  now.tenants_pending = true;
  CHECK(next_placement(now, 0).empty());
}

TEST_CASE("tenant balance: one pass empties group 0 and evens out the rest, and a second moves nothing") {
  constexpr std::uint32_t groups = 7;
  for (const std::uint32_t founded : {1U, 3U}) {
    std::vector<tenant_size> tenants(240);
    for (std::uint32_t n = 0; n < tenants.size(); ++n) {
      tenants[n] = {{}, group_id(n % founded), 1000 + n % 7};
      tenants[n].tenant.bytes[0] = static_cast<std::uint8_t>(n);
    }
    for (const auto& move : plan_tenant_moves(tenants, groups)) tenants[move.tenant.bytes[0]].group = move.to;
    for (std::uint32_t g = 0; g < groups; ++g) {
      const auto count = std::ranges::count(tenants, group_id(g), &tenant_size::group);
      CHECK((g == 0 ? count == 0 : count >= 36 && count <= 44));
    }
    CHECK(plan_tenant_moves(tenants, groups).empty());
  }
}

TEST_CASE("tenant balance: a large tenant that is alone in its group stays") {
  const tenant_size large{{}, group_id(1), 1'000'000};
  CHECK(plan_tenant_moves({large}, 4).empty());
}

TEST_CASE("split policy: by points or by bytes, equally over the groups, up to 64 shards") {
  const split_policy policy{{1000, 50'000}};
  CHECK(policy.shards_for({2000, 100'000}, 2, 5) == 2);
  CHECK(policy.shards_for({2002, 1}, 2, 2) == 4);
  CHECK(policy.shards_for({1, 100'002}, 2, 5) == 5);
  CHECK(policy.shards_for({12'000, 1}, 2, 5) == 20);
  CHECK(policy.shards_for({1'000'000, 1}, 40, 5) == 64);
}
