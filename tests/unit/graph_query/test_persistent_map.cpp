// The copy-on-write tree against std::map, with pages so small that it becomes deep.
#include <doctest/doctest.h>

#include <map>
#include <random>
#include <utility>
#include <vector>

#include "graph_query/store/persistent_map.hpp"

using namespace waggle::graph_query;

namespace {

using small_map = persistent_map<int, int, std::less<>, 4>;
using entries = std::vector<std::pair<int, int>>;

entries entries_from(const small_map& map, int first) {
  entries found;
  map.scan([&](int key) { return key < first; },
           [&](int key, int mapped) {
             found.emplace_back(key, mapped);
             return true;
           });
  return found;
}

void require_same(const small_map& map, const std::map<int, int>& model, int probe) {
  REQUIRE(map.size() == model.size());
  REQUIRE(entries_from(map, probe) == entries(model.lower_bound(probe), model.end()));
  const auto* found = map.find(probe);
  REQUIRE((found != nullptr) == model.contains(probe));
  if (found) REQUIRE(*found == model.at(probe));
}

}  // namespace

TEST_CASE("a persistent map behaves as std::map, and its copies keep their entries") {
  constexpr int key_count = 300;
  for (unsigned seed = 0; seed < 6; ++seed) {
    std::mt19937 random(seed);
    const auto below = [&](int limit) { return static_cast<int>(random() % static_cast<unsigned>(limit)); };
    small_map map;
    std::map<int, int> model;
    std::vector<std::pair<small_map, std::map<int, int>>> copies;
    for (int step = 0; step < 6000; ++step) {
      // It fills and empties in turns, by ascending, descending and random keys.
      const int turn = step / key_count;
      const int ascending = step % key_count;
      const int key = turn % 5 < 2 ? ascending : turn % 5 == 2 ? key_count - 1 - ascending : below(key_count);
      if (turn % 2 == 0) {
        map.put(key, step);
        model[key] = step;
      } else {
        map.erase(key);
        model.erase(key);
      }
      require_same(map, model, below(key_count));
      if (below(40) == 0) copies.emplace_back(map, model);
    }
    for (const auto& [copy, expected] : copies) require_same(copy, expected, 0);
  }
}
