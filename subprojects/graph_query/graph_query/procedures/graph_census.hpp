#pragma once
// What a graph holds, by label and by type, from one pass over all of it. One thread.
#include <cstdint>
#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "graph_query/budget.hpp"
#include "graph_query/store/graph.hpp"

namespace waggle::graph_query {

class graph_census {
 public:
  struct property_use {
    /// Of the first value that was seen.
    value_type first_type = value_type::null;
    std::int64_t count = 0;
    /// Each type, and whether it is that of a list's elements.
    std::set<std::pair<value_type, bool>> types;
  };
  struct group {
    std::int64_t count = 0;
    std::map<token, property_use> properties;
  };
  /// A label, a type, and whether the relationships leave the nodes.
  using link = std::tuple<token, token, direction>;
  struct link_use {
    std::int64_t count = 0;
    /// By each label at the other end.
    std::map<token, std::int64_t> others;
  };

  explicit graph_census(const graph& g);

  /// By label, and by type.
  std::map<token, group> labels, types;
  /// By the sorted labels that nodes have together.
  std::map<std::vector<token>, group> label_sets;
  std::map<link, link_use> links;

 private:
  template <class Map>
  auto& entry_in(Map& entries, const typename Map::key_type& key);
  void count_in(group& counted, const property_list& properties);
  void count_link(const link& key, std::span<const token> others);

  reservation memory_;
};

}  // namespace waggle::graph_query
