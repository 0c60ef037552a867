// Which collections give up their memory. The budget is 100 MiB, so its high-water mark is 75.
#include <doctest/doctest.h>

#include <string>
#include <utility>

#include "actors/data/reclaim_plan.hpp"

using namespace waggle;

namespace {
constexpr std::uint64_t mib = 1U << 20;

/// Each has a tenant of its own.
reclaim_candidate loaded_collection(std::uint8_t number, std::uint64_t bytes, std::int64_t idle_seconds) {
  reclaim_candidate one;
  one.owner.bytes[0] = number;
  one.id = collection_id(number);
  one.bytes = bytes;
  one.idle_ms = idle_seconds * 1000;
  one.loaded_for_ms = 60'000;
  return one;
}

std::string planned(const std::vector<reclaim_candidate>& loaded, memory_demand demand = {}) {
  memory_budget budget(100 * mib);
  memory_charge held(budget, memory_use::indexes);
  for (const auto& one : loaded) held.resize(held.bytes() + one.bytes);
  const auto plan = plan_reclaim(budget, demand, loaded);
  std::string text;
  for (const auto& one : plan.seal) text.append("seal ").append(std::to_string(one.id.value)).append(";");
  for (const auto& one : plan.unload) text.append("unload ").append(std::to_string(one.id.value)).append(";");
  for (const auto& one : plan.move_to_disk) text.append("disk ").append(std::to_string(one.id.value)).append(";");
  return text;
}
}  // namespace

TEST_CASE("reclaim: sealing comes first, then the least recently used collection goes") {
  std::vector loaded{loaded_collection(1, 30 * mib, 5), loaded_collection(2, 30 * mib, 9)};
  CHECK(planned(loaded).empty());
  loaded.push_back(loaded_collection(3, 20 * mib, 0));
  CHECK(planned(loaded) == "unload 2;");
  loaded[1].pinned = true;
  CHECK(planned(loaded) == "unload 1;");
  loaded[2].sealable = 20 * mib;
  CHECK(planned(loaded) == "seal 3;");
  CHECK(planned(loaded, memory_demand{0, 30 * mib}) == "unload 1;");
}

TEST_CASE("reclaim: one oversized collection stays until something else needs the room") {
  std::vector loaded{loaded_collection(1, 120 * mib, 5), loaded_collection(2, 1000, 9)};
  CHECK(planned(loaded).empty());
  CHECK(planned(loaded, memory_demand{10 * mib, 0}) == "unload 1;");
  loaded[0].follower = true;
  CHECK(planned(loaded) == "unload 1;");
}

TEST_CASE("reclaim: a collection in use yields only to a load, and only if its tenant holds more than most") {
  std::vector loaded{loaded_collection(1, 10 * mib, 0), loaded_collection(2, 80 * mib, 0)};
  CHECK(planned(loaded, memory_demand{0, 20 * mib}).empty());
  CHECK(planned(loaded, memory_demand{20 * mib, 0}) == "unload 2;");
  loaded[1].loaded_for_ms = 100;
  CHECK(planned(loaded, memory_demand{20 * mib, 0}).empty());
}

TEST_CASE("reclaim: many tiny collections are unloaded, too") {
  const std::vector<reclaim_candidate> loaded(152, loaded_collection(1, mib / 2, 5));
  CHECK(planned(loaded) == "unload 1;unload 1;");
}

TEST_CASE("reclaim: of the collections in use, the largest moves to disk, unless an idle one can go") {
  std::vector loaded{loaded_collection(1, 25 * mib, 0), loaded_collection(2, 30 * mib, 0)};
  for (auto& one : loaded) one.movable = one.bytes;
  CHECK(planned(loaded).empty());
  loaded.push_back(loaded_collection(3, 21 * mib, 0));
  CHECK(planned(loaded) == "disk 2;");
  loaded[1].moving = std::exchange(loaded[1].movable, 0);
  CHECK(planned(loaded).empty());
  loaded[1].moving = 0;
  CHECK(planned(loaded) == "disk 1;");
  loaded[2].idle_ms = 5000;
  CHECK(planned(loaded) == "unload 3;");
}
