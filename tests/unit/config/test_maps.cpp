// Maps in the configuration, of which `plans` is one.
#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "config_support.hpp"

using namespace waggle;
using namespace waggle::test;

namespace {
std::string with_hub(const std::string& plans) {
  return "hub: {enabled: true, api_url: 'http://127.0.0.1:1', service_api_key: k}\n" + plans;
}
}  // namespace

TEST_CASE("maps: entries merge key by key across the layers") {
  loader l;
  l.environment = {{"WAGGLE_PLANS__PRO__VECTOR_COUNT", "7"}, {"WAGGLE_PLANS__TEAM_2__NODE_COUNT", "unlimited"}};
  l.command_line = {{"plans.pro.requests_per_day", "9"}};
  const auto plans =
      l.good(with_hub("plans:\n  free:\n  pro: {vector_count: 1, storage_bytes: 2GiB, requests_per_day: 2}"))
          .settings()
          .plans;
  REQUIRE(plans.size() == 3);
  CHECK_FALSE(plans.at("free").points);
  CHECK(plans.at("pro").points == 7U);
  CHECK(plans.at("pro").bytes == 2ULL << 30U);
  CHECK(plans.at("pro").per_day == 9U);
  CHECK(plans.at("team_2").nodes == plan_settings::unlimited);
}

TEST_CASE("maps: what is not understood is refused") {
  loader l;
  const auto problems = [&l](const std::string& plans) { return l.problems(with_hub("plans: " + plans)); };
  CHECK(has(problems("{pro: {vector_cont: 1}}"), "did you mean plans.pro.vector_count?"));
  CHECK(has(problems("{Pro: {vector_count: 1}}"), "lowercase"));
  CHECK(has(problems("{a.b: {vector_count: 1}}"), "unknown key"));
  CHECK(has(problems("{vector_count: 1}"), "is a section"));
  CHECK(has(problems("[pro]"), "is a section"));
  CHECK(has(problems("{pro: {vector_count: -1}}"), "at least 0"));
  CHECK(has(problems("{pro: {requests_per_hour: 0}}"), "at least 1"));
  CHECK(has(problems("{pro: {vector_count: 1, vector_count: 2}}"), "is set twice"));
  CHECK(has(l.problems("plans: {pro: {vector_count: 1}}"), "needs HiveHub"));
  CHECK(has(l.problems("quotas: {defaults: {vector_count: unlimited}}"), "is not a whole number"));
  l.environment = {{"WAGGLE_PLANS__PRO__VECTORS", "1"}};
  CHECK(has(problems("{}"), "WAGGLE_PLANS__PRO__VECTORS: unknown key"));
}

TEST_CASE("maps: a dump loads again") {
  loader l;
  const auto first =
      l.good(with_hub("quotas: {defaults: {collection_count: 1, vector_count: 1, storage_bytes: 1}}\n"
                      "plans: {free: {}, pro: {storage_bytes: unlimited, vector_count: 3}}"));
  l.environment = {{"HIVEHUB_SERVICE_API_KEY", "k"}};
  const auto again = l.good(first.dump());
  CHECK(again.names_in("plans") == std::vector<std::string>{"free", "pro"});
  CHECK(compare(first, again).reloadable.empty());
}

TEST_CASE("maps: a reload adds, changes and removes entries") {
  loader l;
  auto running = l.good(with_hub("plans: {old: {node_count: 1}, pro: {vector_count: 1}}"));
  const auto fresh = l.good(with_hub("plans: {new: {node_count: 2}, pro: {vector_count: 2}}"));
  CHECK(compare(running, fresh).reloadable ==
        std::vector<std::string>{"plans.new.node_count", "plans.pro.vector_count", "plans.old.node_count"});
  running.take_reloadable(fresh);
  CHECK(running.names_in("plans") == std::vector<std::string>{"new", "pro"});
  CHECK(running.settings().plans.at("pro").points == 2U);
}
