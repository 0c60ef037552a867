// The pure rules for what HiveHub's SDK leaves open.
#include <doctest/doctest.h>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "net/hub/sdk_claims.hpp"
#include "net/hub/sdk_increments.hpp"
#include "net/hub/sdk_vector_limit.hpp"

namespace sdk_meanings_test {
using namespace waggle;
using namespace waggle::hub_sdk;

registration record(std::uint8_t id, std::string name, std::uint64_t vectors, std::int64_t created_ms = 1'000) {
  return {hub_uuid{id}, {}, std::move(name), vectors, created_ms};
}

collection_list list_of(std::vector<registration> records) {
  collection_list listed;
  listed.collections = std::move(records);
  listed.limit = 3;
  return listed;
}

/// Collections whose vectors have ten bytes each.
hub_totals storing(const std::vector<std::pair<std::string, std::uint64_t>>& collections) {
  hub_totals totals;
  for (const auto& [name, vectors] : collections) {
    totals.collections.push_back({name, {vectors, 10 * vectors}});
    totals.all = {totals.all.vectors + vectors, totals.all.bytes + (10 * vectors)};
  }
  return totals;
}

std::string own_names(const hub_totals& totals, const std::vector<registration>& listed, record_claims claims) {
  std::string names;
  for (const auto& one : claim_records(totals, listed, claims)) names += one.name;
  return names;
}

TEST_CASE("sdk meanings: only a record that differs from the sum shows the scope") {
  CHECK(scope_shown(list_of({record(1, "a", 60)}), 60) == limit_scope::unknown);
  const auto two = list_of({record(1, "a", 0), record(2, "b", 60), record(3, "c", 30)});
  CHECK(telling_record(two).name == "b");
  CHECK(scope_shown(two, 60) == limit_scope::collection);
  CHECK(scope_shown(two, 90) == limit_scope::user);
  CHECK(scope_shown(two, 0) == limit_scope::unknown);
  CHECK(scope_shown(list_of({record(1, "a", 60), record(2, "b", 0)}), 0) == limit_scope::collection);
}

TEST_CASE("sdk meanings: a full collection blocks no other, and a blocked user cannot grow") {
  const auto listed = list_of({record(1, "a", 100), record(2, "b", 30)});
  hub_quota limits;
  set_vector_limits(limits, {100, 100, false}, listed, limit_scope::collection);
  CHECK(limits.points.most == 300);
  CHECK(limits.collection_points.most == 100);
  set_vector_limits(limits, {100, 30, false}, listed, limit_scope::collection);
  CHECK(limits.points.most == 130);
  set_vector_limits(limits, {UINT64_MAX, 0, true}, listed, limit_scope::collection);
  CHECK(limits.points.most == INT64_MAX);
  set_vector_limits(limits, {100, 30, true}, listed, limit_scope::unknown);
  CHECK(limits.points.most == 100);
  CHECK_FALSE(limits.collection_points.said);
}

TEST_CASE("sdk meanings: a vacated record is given up when another database fills it") {
  auto totals = storing({});
  totals.rules.repair_ms = 100;
  const record_claims claims{{hub_uuid{1}, {5'000, {}, {}}}};
  totals.rules.now_ms = 5'099;
  CHECK(own_names(totals, {record(1, "a", 7), record(2, "b", 7)}, claims) == "a");
  totals.rules.now_ms = 5'100;
  CHECK(own_names(totals, {record(1, "a", 7)}, claims).empty());
  CHECK(own_names(totals, {record(1, "a", 0)}, claims) == "a");
  totals.rules.all = true;
  CHECK(own_names(totals, {record(1, "a", 7), record(2, "b", 7)}, claims) == "ab");
}

TEST_CASE("sdk meanings: a restore claims the records of the lost period, unless the user stores elsewhere") {
  auto totals = storing({{"a", 1}});
  totals.rules.lost = {10'500, 20'000};
  std::vector listed{record(1, "a", 1), record(2, "b", 7, 10'000), record(3, "c", 7, 20'000)};
  CHECK(own_names(totals, listed, {}) == "ab");
  listed.push_back(record(4, "d", 7, 9'000));
  CHECK(own_names(totals, listed, {}) == "a");
}

TEST_CASE("sdk meanings: increments bill what is missing, once") {
  const auto amounts = [](const hub_totals& totals, const std::vector<registration>& own, const record_claim& first) {
    const record_claims claims{{hub_uuid{1}, first}, {hub_uuid{2}, {}}};
    std::vector<vector_totals> all;
    for (const auto& one : plan_increments(plan_usage(totals, own), totals.all, claims)) all.push_back(one.amount);
    return all;
  };
  using list = std::vector<vector_totals>;
  const record_claim in_doubt{0, {3, 31}, {5, 52}};
  CHECK(amounts(storing({{"a", 9}}), {record(1, "a", 5)}, in_doubt) == list{{4, 38}});
  CHECK(amounts(storing({{"a", 9}}), {record(1, "a", 3)}, in_doubt) == list{{6, 59}});
  CHECK(amounts(storing({{"a", 9}}), {record(1, "a", 7)}, in_doubt) == list{{2, 20}});
  CHECK(amounts(storing({{"a", 2}}), {record(1, "a", 5)}, in_doubt) == list{{0, 0}});
  // Renamed from a to b.
  CHECK(amounts(storing({{"b", 6}}), {record(1, "a", 5), record(2, "b", 0)}, in_doubt) == list{{0, 0}, {1, 8}});
}

TEST_CASE("sdk meanings: an increment that has not arrived shows no meaning") {
  const record_claims claims{{hub_uuid{1}, {0, {3, 30}, {5, 50}}}};
  CHECK(shows_replacement({record(1, "a", 2)}, claims));
  CHECK_FALSE(shows_replacement({record(1, "a", 3)}, claims));
  CHECK_FALSE(shows_replacement({record(1, "a", 5)}, claims));
  CHECK_FALSE(shows_replacement({record(1, "a", 3)}, {{hub_uuid{1}, {0, {3, 30}, {6, 60}}}}));
  CHECK_FALSE(shows_replacement({record(1, "a", 5)}, {{hub_uuid{1}, {0, {}, {5, 50}}}}));
}

}  // namespace sdk_meanings_test
