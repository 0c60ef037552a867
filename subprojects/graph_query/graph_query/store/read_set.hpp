#pragma once
// What a transaction has read of its snapshot, as predicates, so that it also knows what it did not find. One thread.
#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "graph_query/store/memory_graph.hpp"
#include "graph_query/values/comparison.hpp"

namespace waggle::graph_query {

/// Tokens are those of the transaction's own graph. `no_token` stands for each name that it looked for in vain.
class read_set {
 public:
  /// Beyond this it forgets the details, and any other commit is a conflict.
  static constexpr std::size_t bytes_max = std::size_t{8} << 20;

  void add_record(entity_kind kind, entity_id id) { mark(records_.at(static_cast<std::size_t>(kind)), id); }
  /// Whether the node exists, and its labels.
  void add_shape(entity_id node) { mark(shapes_, node); }
  /// Which entities have one of the labels or types, or exist at all if there is none.
  void add_members(entity_kind kind, std::span<const token> labels);
  void add_neighbours(entity_id node, direction way, std::span<const token> types);
  void add_between(entity_id from, entity_id to, direction way, std::span<const token> types);
  void add_range(std::string_view index, const index_range& range);
  void add_index(std::string_view index);
  void add_missing_name(std::string_view name);
  void add_all_names() { all_names_ = true; }
  void add_schema() { schema_ = true; }

  std::size_t bytes() const { return bytes_; }

  /// Whether every read has the same result on `newest` as on `base`. `own` is `base` with the transaction's changes.
  bool holds_for(const memory_graph& newest, const memory_graph& base, const memory_graph& own) const;

 private:
  class validation;
  static constexpr token any_label = no_token - 1;

  /// 64 ids to a word.
  using id_marks = std::unordered_map<entity_id, std::uint64_t>;
  struct index_reads {
    bool whole = false;
    std::unordered_set<value, by_equivalence, by_equivalence> keys;
    std::vector<index_range> ranges;
  };

  bool has_room(std::size_t bytes);
  void mark(id_marks& marks, entity_id id);
  index_reads& reads_of(std::string_view index);

  std::array<id_marks, 2> records_;
  id_marks shapes_;
  std::set<std::pair<entity_kind, token>> members_;
  std::map<std::pair<direction, token>, id_marks> neighbours_;
  /// Start, end and type.
  std::set<std::tuple<entity_id, entity_id, token>> pairs_;
  std::map<std::string, index_reads, std::less<>> indexes_;
  std::set<std::string, std::less<>> missing_names_;
  bool all_names_ = false;
  bool schema_ = false;
  std::size_t bytes_ = 0;
};

}  // namespace waggle::graph_query
