#include <doctest/doctest.h>

#include <fstream>
#include <string>

#include "cluster/control/upgrade_state.hpp"

namespace waggle {

TEST_CASE("upgrade state: the golden record") {
  std::string golden;
  std::ifstream("tests/golden/upgrade_state_v1.json") >> golden;
  const upgrade_state state{17, true, 1798761600000};
  CHECK(encode_upgrade_state(state) == golden);
  const auto decoded = decode_upgrade_state(golden);
  REQUIRE(decoded.has_value());
  CHECK(*decoded == state);
  CHECK_FALSE(decode_upgrade_state("{}").has_value());
}

TEST_CASE("upgrade state: the record follows what is in use") {
  CHECK(reconcile_upgrade({}, {20, 20, 1, 5}) == upgrade_state{20, false, 0});  // a new directory
  CHECK(reconcile_upgrade({}, {19, 20, 1, 5}) == upgrade_state{19, false, 5});  // an upgraded one
  CHECK(reconcile_upgrade({}, {20, 19, 1, 5}) == upgrade_state{19, false, 0});  // a member runs 0.3.0
  CHECK(reconcile_upgrade({20, false, 0}, {19, 2, 1, 5}).active == 20);
}

TEST_CASE("upgrade state: older data is raised to the floor, and no further") {
  CHECK(reconcile_upgrade({}, {19, 10, 1, 5}) == upgrade_state{19, false, 0});  // a member has yet to register
  CHECK(reconcile_upgrade({17, true, 2}, {19, 20, 4, 5}) == upgrade_state{19, true, 4});
}

TEST_CASE("upgrade state: a rollback restarts the wait and keeps the hold") {
  const upgrade_state waiting{19, true, 5};
  CHECK(reconcile_upgrade(waiting, {19, 20, 1, 90}) == waiting);
  CHECK(reconcile_upgrade(waiting, {19, 19, 1, 90}) == upgrade_state{19, true, 0});
  CHECK(reconcile_upgrade(waiting, {19, 20, 80, 90}) == upgrade_state{19, true, 80});
}

TEST_CASE("upgrade state: when finalization is due") {
  constexpr std::int64_t hour_ms = 3'600'000, wait_ms = 10 * hour_ms;
  CHECK(finalization_due_ms({17, false, 5}, wait_ms, hour_ms) == wait_ms + 5);
  CHECK(finalization_due_ms({17, false, 5}, wait_ms, 50 * hour_ms) == 51 * hour_ms);
  CHECK(finalization_due_ms({17, true, 5}, wait_ms, 0) == 0);
  CHECK(finalization_due_ms({17, false, 0}, wait_ms, 0) == 0);
  CHECK(finalization_due_ms({17, false, 5}, 0, 0) == 0);
}

}  // namespace waggle
