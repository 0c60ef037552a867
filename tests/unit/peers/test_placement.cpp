// Where replicas shall be: whole, on as many nodes as they should, and no node with much more than another.
#include <doctest/doctest.h>

#include <algorithm>
#include <random>

#include "cluster/control/comparison_book.hpp"
#include "cluster/control/placement.hpp"
#include "storage/log/operation.hpp"

using namespace waggle;

namespace {

using placed = std::map<group_id, node_numbers>;

placed groups(std::uint32_t count, const node_numbers& nodes) {
  placed all;
  for (std::uint32_t g = 1; g <= count; ++g) all[group_id(g)] = nodes;
  return all;
}

placed after(placed now, const std::vector<replica_move>& moves) {
  for (const auto& m : moves) {
    auto& nodes = now.at(m.group);
    CHECK(std::binary_search(nodes.begin(), nodes.end(), m.from) == (m.from != 0));
    CHECK_FALSE(std::binary_search(nodes.begin(), nodes.end(), m.to));
    move_replica(nodes, m);
  }
  return now;
}

std::map<std::uint64_t, std::size_t> loads(const placed& all) {
  std::map<std::uint64_t, std::size_t> counts;
  for (const auto& [group, nodes] : all)
    for (const auto id : nodes) ++counts[id];
  return counts;
}

}  // namespace

TEST_CASE("placement: a fourth node gets its share, when that is asked for") {
  placement_rules rules{.factor = 3, .able = {1, 2, 3, 4}};
  const auto now = groups(8, {1, 2, 3});
  CHECK(plan_replicas(now, rules).empty());
  rules.evenly = true;
  const auto moves = plan_replicas(now, rules);
  CHECK(moves.size() == 6);
  for (const auto& [id, count] : loads(after(now, moves))) CHECK(count == 6);
}

TEST_CASE("placement: a cluster of fewer nodes than replicas has one on each") {
  const placement_rules rules{.factor = 3, .able = {1, 2}};
  CHECK(after(groups(4, {1}), plan_replicas(groups(4, {1}), rules)) == groups(4, {1, 2}));
}

TEST_CASE("placement: who leaves is replaced, or stays while nobody else is there") {
  placement_rules rules{.factor = 3, .able = {1, 2}, .leaving = {3}};
  CHECK(plan_replicas(groups(4, {1, 2, 3}), rules).empty());
  rules.able.insert(4);
  CHECK(after(groups(4, {1, 2, 3}), plan_replicas(groups(4, {1, 2, 3}), rules)) == groups(4, {1, 2, 4}));
}

TEST_CASE("placement: who was removed has nothing, whether somebody else is there or not") {
  const placement_rules rules{.factor = 3, .able = {1, 2}, .gone = {3}};
  CHECK(after(groups(4, {1, 2, 3}), plan_replicas(groups(4, {1, 2, 3}), rules)) == groups(4, {1, 2}));
}

TEST_CASE("placement: of too many replicas the one that does not answer goes first") {
  const placement_rules rules{.factor = 3, .able = {1, 2, 3}, .evenly = true};
  CHECK(plan_replicas(groups(1, {1, 2, 3, 9}), rules) == std::vector<replica_move>{{group_id(1), 9, 0}});
}

TEST_CASE("placement: whatever the nodes have, shares become even and stay so") {
  std::mt19937 random(4);
  for (int round = 0; round < 300; ++round) {
    CAPTURE(round);
    placement_rules rules{.factor = 1 + random() % 4, .evenly = true};
    for (std::uint64_t id = 1, count = 1 + random() % 7; id <= count; ++id) rules.able.insert(id);
    placed now;
    for (std::uint32_t g = 1, count = 1 + random() % 12; g <= count; ++g)
      for (std::uint64_t id = 1; id <= 9; ++id)
        if ((random() % 3 == 0 && (id >= 8 || rules.able.contains(id))) || id == 1 + g % rules.able.size()) now[group_id(g)].push_back(id);
    for (std::uint64_t id = 8; id <= 9; ++id) (random() % 2 ? rules.gone : rules.leaving).insert(id);
    const auto then = after(now, plan_replicas(now, rules));
    const auto counts = loads(then);
    for (const auto& [group, nodes] : then) {
      CHECK(nodes.size() <= rules.factor);
      CHECK(nodes.size() >= std::min(rules.factor, rules.able.size()));
    }
    for (const auto a : rules.able)
      for (const auto b : rules.able) CHECK((counts.contains(a) ? counts.at(a) : 0) <= (counts.contains(b) ? counts.at(b) : 0) + 1);
    CHECK(plan_replicas(then, rules).empty());
  }
}

TEST_CASE("placement: the book has what the log says, and older news changes nothing") {
  placement_book book;
  const group_placement first{{1, 2, 3}, {}, 0, 5}, second{{1, 2, 4}, {1, 2, 3}, 4, 9};
  const auto change = [](const group_placement& p, std::uint64_t version) {
    auto op = put_placement(group_id(7), p, std::nullopt);
    return record_change{op.space, op.key, op.value, version};
  };
  book.take({change(second, 12)});
  book.take({change(first, 11)});
  REQUIRE(book.find(group_id(7)).has_value());
  CHECK(book.find(group_id(7))->placed == second);
  CHECK(book.find(group_id(7))->version == 12);
  CHECK_FALSE(book.find(group_id(8)).has_value());
  CHECK_FALSE(book.balance().has_value());
  const rebalancing half{rebalancing::state::paused, 6, 2, 77};
  const auto op = put_rebalancing(half);
  book.take({{op.space, op.key, op.value, 13}});
  CHECK(book.balance() == half);
}

TEST_CASE("comparison: whoever is outside of the majority differs") {
  using states = std::map<std::uint64_t, std::string>;
  CHECK(outside_majority(states{{1, "a"}, {2, "a"}, {3, "a"}}, 3).empty());
  CHECK(outside_majority(states{{1, "a"}, {2, "b"}, {3, "a"}}, 3) == node_numbers{2});
  CHECK(outside_majority(states{{1, "a"}, {2, "a"}}, 5).empty());
  CHECK(outside_majority(states{{1, "a"}, {2, "b"}, {3, "a"}}, 5) == node_numbers{1, 2, 3});
  CHECK(outside_majority(states{{1, "a"}, {2, "b"}}, 2) == node_numbers{1, 2});
  CHECK(outside_majority(states{{1, "a"}, {2, "b"}, {3, "c"}}, 3) == node_numbers{1, 2, 3});
}

TEST_CASE("comparison: its record comes back as it was") {
  comparison_book book;
  const comparison done{1234, {2, 5}};
  const auto record = put_comparison(group_id(3), done);
  book.take({{record.space, record.key, record.value, 1}, {"another", "3", "{}", 2}});
  CHECK(book.find(group_id(3)) == done);
  CHECK_FALSE(book.find(group_id(0)).has_value());
}
