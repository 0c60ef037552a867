#pragma once
// Answers `x IN list` by hashing, for the long lists that a run meets again and again. One thread.
#include <array>
#include <memory>
#include <optional>
#include <unordered_set>

#include "graph_query/budget.hpp"
#include "graph_query/values/comparison.hpp"

namespace waggle::graph_query {

class list_lookup {
 public:
  /// Empty for null. `list` is a list, or a value that stands for a list of one.
  std::optional<bool> contains(const value& list, const value& item);

 private:
  struct known_list {
    value list;
    std::size_t searches = 0;
    bool has_null = false;
    std::unordered_set<value, by_equivalence, by_equivalence> items;
    reservation memory;
  };
  /// Null while it has been searched too seldom.
  const known_list* hashed(const value& list);

  std::array<std::unique_ptr<known_list>, 4> known_;
};

}  // namespace waggle::graph_query
