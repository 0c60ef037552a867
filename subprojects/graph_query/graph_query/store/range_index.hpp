#pragma once
// The entries of a range index: entities by their keys, in the order of ORDER BY. Copies share their pages. Any threads
// may read and copy one that nobody changes.
#include <cstddef>
#include <cstdint>

#include "graph_query/store/graph.hpp"
#include "graph_query/store/persistent_map.hpp"

namespace waggle::graph_query {

class range_index {
 public:
  /// Null stands for no key.
  void update(entity_id id, const value& old_key, value new_key);

  /// As `graph::scan_index`.
  bool scan(const index_range& range, graph::id_visitor visit) const;
  index_statistics statistics() const { return {static_cast<std::int64_t>(entries_.size()), distinct_keys_}; }
  /// Without the values that it shares with properties.
  std::size_t heap_bytes() const { return heap_bytes_; }

 private:
  struct entry {
    value key;
    entity_id id = 0;
    bool operator<(const entry& other) const;
  };

  bool contains(const value& key) const;

  persistent_map<entry, no_value, std::less<>, 42> entries_;
  std::int64_t distinct_keys_ = 0;
  std::size_t heap_bytes_ = 0;
};

}  // namespace waggle::graph_query
