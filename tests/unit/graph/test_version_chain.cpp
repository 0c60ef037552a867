// Pipelined commits against a log that loses, delays and refuses them.
#include <doctest/doctest.h>

#include <map>
#include <random>
#include <set>

#include "actors/graph/version_chain.hpp"

using namespace waggle;

namespace {

graph_version_ptr stamped(std::uint64_t stamp) { return std::make_shared<const graph_version>(graph_version{stamp}); }

}  // namespace

TEST_CASE("version chain: a refused proposal takes those behind it along") {
  version_chain chain;
  version_chain::garbage garbage;
  const auto second = stamped(2);
  const auto third = stamped(3);
  chain.install(stamped(1));
  chain.propose(1, second);
  chain.propose(2, third);
  chain.propose(3, stamped(4));
  const auto last = chain.fate_of_head();
  chain.observe(2, garbage);
  chain.settle(*second, false, garbage);
  CHECK(chain.committed() == second);
  CHECK(*last == version_chain::fate::proposed);
  chain.settle(*third, false, garbage);
  CHECK(*last == version_chain::fate::abandoned);
  CHECK(chain.head() == second);
}

TEST_CASE("version chain: a proposal that timed out and is applied after all needs no load") {
  version_chain chain;
  version_chain::garbage garbage;
  const auto late = stamped(2);
  chain.install(stamped(1));
  chain.propose(1, late);
  chain.settle(*late, true, garbage);
  CHECK(chain.head()->stamp == 1);
  chain.observe(2, garbage);
  CHECK(chain.committed() == late);
  chain.observe(99, garbage);
  CHECK(chain.committed() == nullptr);
}

TEST_CASE("version chain: it never shows as committed what the log has not applied") {
  for (unsigned seed = 0; seed < 200; ++seed) {
    std::mt19937 random(seed);
    version_chain chain;
    version_chain::garbage garbage;
    std::uint64_t stored = 0;
    std::uint64_t stamps = 0;
    std::set<std::uint64_t> applied;
    std::deque<std::pair<std::uint64_t, graph_version_ptr>> in_log;
    std::map<std::uint64_t, version_chain::fate_ptr> fates;
    const auto finish_first = [&] {
      const auto [base, version] = in_log.front();
      in_log.pop_front();
      if (base == stored && random() % 8 != 0) applied.insert(stored = version->stamp);
      chain.observe(stored, garbage);
      chain.settle(*version, false, garbage);
    };
    for (int step = 0; step < 200; ++step) {
      chain.observe(stored, garbage);
      chain.install(stamped(stored));
      REQUIRE(chain.committed()->stamp == stored);
      const auto what = random() % 20;
      if (what == 0) {
        stored = ++stamps;  // by another leader
      } else if (what < 10 || in_log.empty()) {
        in_log.emplace_back(chain.head()->stamp, stamped(++stamps));
        chain.propose(in_log.back().first, in_log.back().second);
        fates[stamps] = chain.fate_of_head();
      } else if (what == 10) {
        chain.settle(*in_log[random() % in_log.size()].second, true, garbage);
      } else {
        finish_first();
      }
    }
    while (!in_log.empty()) finish_first();
    for (const auto& [stamp, fate] : fates) {
      REQUIRE(*fate != version_chain::fate::proposed);
      REQUIRE((*fate == version_chain::fate::abandoned || applied.contains(stamp)));
    }
  }
}
