// The radix tree, the bitmap and the property list against standard containers.
#include <doctest/doctest.h>

#include <cstdint>
#include <map>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "graph_query/store/id_bitmap.hpp"
#include "graph_query/store/persistent_array.hpp"
#include "graph_query/store/property_list.hpp"

using namespace waggle::graph_query;

namespace {

using small_array = persistent_array<std::string, 8 + 3 * sizeof(std::string), 1>;
using array_model = std::map<std::uint64_t, std::string>;

array_model contents_of(const small_array& array) {
  array_model found;
  array.scan([&](std::uint64_t number, const std::string& item) {
    REQUIRE((found.empty() || found.rbegin()->first < number));
    REQUIRE(array.find(number) == &item);
    return found.emplace(number, item).second;
  });
  return found;
}

}  // namespace

TEST_CASE("a persistent array behaves as std::map, and its copies keep their items") {
  for (const std::uint64_t spacing : {1ULL, 1ULL << 40}) {
    std::mt19937 random(static_cast<unsigned>(spacing % 7));
    small_array array;
    array_model model;
    std::vector<std::pair<small_array, array_model>> copies;
    for (unsigned step = 0; step < 2000; ++step) {
      const auto number = random() % (1 + step / 20) * spacing;
      const auto item = random() % 2 == 0 ? std::string() : std::to_string(step);
      array.update(number, [&](std::string& stored) { stored = item; });
      model[number] = item;
      if (item.empty()) model.erase(number);
      REQUIRE((array.find(number) != nullptr) == model.contains(number));
      if (step % 50 == 0) copies.emplace_back(array, model);
    }
    CHECK(array.find(UINT64_MAX) == nullptr);
    for (const auto& entry : model) array.update(entry.first, [](std::string& stored) { stored.clear(); });
    CHECK(array.heap_bytes() == 0);
    for (const auto& [copy, expected] : copies) REQUIRE((contents_of(copy) == expected));
  }
}

TEST_CASE("a bitmap of ids behaves as std::set") {
  for (const entity_id spacing : {1, 61}) {
    std::mt19937 random(static_cast<unsigned>(spacing));
    id_bitmap bitmap;
    std::set<entity_id> model;
    for (int step = 0; step < 2000; ++step) {
      const auto id = static_cast<entity_id>(random() % 300) * spacing;
      REQUIRE(bitmap.contains(id) == model.contains(id));
      const bool is_member = random() % 2 == 0;
      bitmap.set(id, is_member);
      model.insert(id);
      if (!is_member) model.erase(id);
    }
    std::vector<entity_id> found;
    bitmap.scan([&](entity_id id) { return found.emplace_back(id) >= 0; });
    CHECK((found == std::vector(model.begin(), model.end())));
    CHECK(bitmap.size() == std::ssize(model));
  }
}

TEST_CASE("a property list keeps its items, inline and on the heap") {
  for (const token key_count : {2U, 30U}) {
    std::mt19937 random(key_count);
    property_list list;
    std::set<token> model;
    for (int step = 0; step < 1000; ++step) {
      const auto key = static_cast<token>(random() % key_count);
      const auto* place = list.begin() + std::distance(model.begin(), model.lower_bound(key));
      if (model.insert(key).second) {
        list.insert(place, {key, value::string(std::to_string(key))});
      } else {
        list.erase(place, place + 1);
        model.erase(key);
      }
      if (step % 3 == 0) list = property_list(list);
      if (step % 5 == 0) list.shrink_to_fit();
      if (step % 5 == 0 && model.size() <= 1) REQUIRE(list.heap_bytes() == 0);
      REQUIRE(list.size() == model.size());
      for (token sought = 0; sought < key_count; ++sought) {
        const auto* found = find(list, sought);
        REQUIRE(((found ? found->as_string() : "") == (model.contains(sought) ? std::to_string(sought) : "")));
      }
    }
  }
}
