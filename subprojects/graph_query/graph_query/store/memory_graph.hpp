#pragma once
// A graph in memory with cheap snapshots. A transaction works on a fork, which replaces the original at commit and is
// dropped otherwise. Any threads may read and fork a graph that nobody changes.
#include <array>
#include <compare>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "graph_query/store/graph.hpp"
#include "graph_query/store/persistent_map.hpp"

namespace waggle::graph_query {

class memory_graph final : public graph {
 public:
  memory_graph();
  memory_graph& operator=(const memory_graph&) = delete;

  /// Takes time in the number of indexes only. The original must not be changed afterwards, which `const` enforces.
  static std::unique_ptr<memory_graph> fork(const std::shared_ptr<const memory_graph>& original);

  token find_token(std::string_view name) const override;
  const std::string& token_name(token t) const override;
  token token_count() const override { return static_cast<token>(names_.size()); }

  const node_record* node(entity_id id) const override { return nodes_.find(id); }
  const relationship_record* relationship(entity_id id) const override { return relationships_.find(id); }
  bool scan(entity_kind kind, id_visitor visit) const override;
  bool scan_label(token label, id_visitor visit) const override;
  bool expand(entity_id node, direction way, std::span<const token> types,
              function_ref<bool(const edge&)> visit) const override;

  std::vector<const index_definition*> indexes() const override;
  bool scan_index(std::string_view name, const value& low, const value& high, id_visitor visit) const override;

  std::int64_t count(entity_kind kind) const override;
  std::int64_t count(entity_kind kind, token label) const override;
  index_statistics statistics(std::string_view index) const override;

  token intern(std::string_view name) override;
  entity_id next_id(entity_kind kind) const override { return next_ids_.at(static_cast<std::size_t>(kind)); }
  void put(entity_id id, node_record record) override;
  void put(entity_id id, relationship_record record) override;
  void erase(entity_kind kind, entity_id id) override;
  void add_index(index_definition definition) override;
  void drop_index(std::string_view name) override;

 private:
  memory_graph(const memory_graph&) = default;

  struct edge_key {
    entity_id node;
    direction way;
    token type;
    entity_id relationship;
    auto operator<=>(const edge_key&) const = default;
  };
  struct index_entry {
    value key;
    entity_id id;
    bool operator<(const index_entry& other) const;
  };
  struct ordered_index {
    std::shared_ptr<const index_definition> definition;
    persistent_map<index_entry, no_value> entries;
    std::int64_t distinct_keys = 0;
    bool contains(const value& key) const;
  };

  bool expand_one(const edge_key& first, bool any_type, bool skip_loops, function_ref<bool(const edge&)> visit) const;
  const ordered_index& index_named(std::string_view name) const;
  /// Brings label counts and indexes from one state of an entity to the next.
  void derive(entity_kind kind, entity_id id, const entity_view& before, const entity_view& after);
  void count_label(entity_kind kind, entity_id id, token label, int change);
  void reindex(ordered_index& index, entity_id id, const entity_view& before, const entity_view& after);

  editor editor_;
  persistent_map<std::string, token> tokens_;
  persistent_map<token, std::string> names_;
  persistent_map<entity_id, node_record> nodes_;
  persistent_map<entity_id, relationship_record> relationships_;
  persistent_map<std::pair<token, entity_id>, no_value> nodes_by_label_;
  /// To the neighbour.
  persistent_map<edge_key, entity_id> edges_;
  persistent_map<std::pair<entity_kind, token>, std::int64_t> label_counts_;
  std::vector<ordered_index> indexes_;
  std::array<entity_id, 2> next_ids_{};
};

}  // namespace waggle::graph_query
