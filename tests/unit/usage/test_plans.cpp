// The layers of a tenant's limits, and the record of its plan.
#include <doctest/doctest.h>

#include <fstream>
#include <optional>
#include <string>

#include "actors/metering/limit_layers.hpp"
#include "actors/metering/plan_record.hpp"

using namespace waggle;

TEST_CASE("plans: the golden record") {
  std::string golden;
  std::ifstream("tests/golden/plan_record_v1.json") >> golden;
  const plan_record record{"pro", quotas_set_in({.collections = {true, 1}, .points = {true, std::nullopt}})};
  CHECK(encode_plan_record(record) == golden);
  const auto decoded = decode_plan_record(golden);
  REQUIRE(decoded.has_value());
  CHECK(*decoded == record);
  CHECK_FALSE(decode_plan_record(R"({"version":2,"plan":"pro"})").has_value());
  CHECK_FALSE(decode_plan_record(R"({"version":1})").has_value());
}

TEST_CASE("plans: a limit is the plan's, unlimited, or the default") {
  const tenant_limits defaults{{10, 100, 1000, std::nullopt}, {60, 600, 6000}};
  const auto limits =
      with_plan(defaults, {.collections = 0, .bytes = plan_settings::unlimited, .per_hour = plan_settings::unlimited});
  CHECK(limits.quota.collections == 0U);
  CHECK(limits.quota.points == 100U);
  CHECK_FALSE(limits.quota.bytes);
  CHECK(limits.rates.per_minute == 60);
  CHECK(limits.rates.per_hour == 0);
}

TEST_CASE("plans: of the stored quotas, only HiveHub's own outrank the plan") {
  const auto stored = as_hub_quota({10, 100, 1000, std::nullopt});
  const auto kept = only_set_by_hub(stored, {"pro", quotas_set_in({.points = {true, 5}})});
  CHECK(kept.points.most == 100U);
  CHECK_FALSE(kept.bytes.said);
  CHECK(only_set_by_hub(stored, {}).bytes.most == 1000U);
}
