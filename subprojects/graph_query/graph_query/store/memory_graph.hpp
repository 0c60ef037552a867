#pragma once
// A graph in memory with cheap snapshots. A transaction works on a fork, which replaces the original at commit and is
// dropped otherwise. Any threads may read and fork a graph that nobody changes.
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "graph_query/store/graph.hpp"
#include "graph_query/store/text_analyzers.hpp"

namespace waggle::graph_query {

class memory_graph final : public graph {
 public:
  /// The analyzers outlive the graph and its forks. Without any, full-text indexes are refused.
  explicit memory_graph(const text_analyzers* analyzers = nullptr);
  ~memory_graph() override;
  memory_graph& operator=(const memory_graph&) = delete;

  /// Takes time in the number of indexes only. The original must not be changed afterwards, which `const` enforces.
  static std::unique_ptr<memory_graph> fork(const std::shared_ptr<const memory_graph>& original);
  /// The present state, at the cost of a fork. This graph may be changed further.
  std::shared_ptr<const memory_graph> checkpoint();
  /// Takes on the state of another version.
  void become(const memory_graph& other);
  /// Whether both come from one graph by forks.
  bool is_related_to(const memory_graph& other) const;
  /// Visits the entities that differ from those of a related graph, and maybe some that were written with equal values.
  /// It takes time in their number.
  bool scan_differences(const memory_graph& other, function_ref<bool(entity_kind, entity_id)> visit) const;
  /// Makes `next_id` at least `next`.
  void reserve_ids(entity_kind kind, entity_id next);
  /// An estimate of the heap that the graph would take alone, with property values and indexes. It takes
  /// constant time.
  std::size_t memory_bytes() const;

  token find_token(std::string_view name) const override;
  const std::string& token_name(token t) const override;
  token token_count() const override;

  const node_record* node(entity_id id) const override;
  const relationship_record* relationship(entity_id id) const override;
  bool has_label(entity_id node, token label) const override;
  bool scan(entity_kind kind, id_visitor visit) const override;
  bool scan_relationships(std::span<const token> types, function_ref<bool(entity_id, token)> visit) const override;
  bool scan_label(token label, id_visitor visit) const override;
  bool expand(entity_id node, direction way, std::span<const token> types,
              function_ref<bool(const edge&)> visit) const override;
  void prefetch(entity_kind kind, std::span<const entity_id> ids, entity_parts wanted) const override;

  std::vector<const index_definition*> indexes() const override;
  bool scan_index(std::string_view name, const index_range& range, id_visitor visit) const override;
  const text_index& postings(std::string_view name) const override;
  const text_analyzers* analyzers() const override;

  std::int64_t count(entity_kind kind) const override;
  std::int64_t count(entity_kind kind, token label) const override;
  index_statistics statistics(std::string_view index) const override;
  std::size_t index_bytes() const override;
  bool has_node(entity_id id) const override;
  std::int64_t degree(entity_id node, direction way, std::span<const token> types) const override;
  std::int64_t estimated_degree(entity_id node, direction way, std::span<const token> types) const override;
  bool has_duplicates(std::string_view index) const override;
  entity_id add_virtual(node_record record) override;
  entity_id add_virtual(relationship_record record) override;

  token intern(std::string_view name) override;
  entity_id next_id(entity_kind kind) const override;
  entity_id take_id(entity_kind kind) override;
  void return_ids(entity_kind kind, entity_id first, entity_id end) noexcept override;
  void put(entity_id id, node_record record) override;
  void put(entity_id id, relationship_record record) override;
  void erase(entity_kind kind, entity_id id) override;
  void add_index(index_definition definition) override;
  void drop_index(std::string_view name) override;
  std::function<void()> savepoint() override;

 private:
  struct contents;

  memory_graph(const memory_graph& other);

  std::unique_ptr<contents> contents_;
  std::vector<std::unique_ptr<node_record>> virtual_nodes_;
  std::vector<std::unique_ptr<relationship_record>> virtual_relationships_;
};

}  // namespace waggle::graph_query
