#pragma once
// The base of graphs that watch how another one is used. One thread.
#include <utility>

#include "graph_query/store/graph.hpp"

namespace waggle::graph_query {

class forwarding_graph : public graph {
 public:
  explicit forwarding_graph(graph& inner) : inner_(inner) {}

  token find_token(std::string_view name) const override { return inner_.find_token(name); }
  const std::string& token_name(token t) const override { return inner_.token_name(t); }
  token token_count() const override { return inner_.token_count(); }
  const node_record* node(entity_id id) const override { return inner_.node(id); }
  const relationship_record* relationship(entity_id id) const override { return inner_.relationship(id); }
  bool has_node(entity_id id) const override { return inner_.has_node(id); }
  bool has_label(entity_id node, token label) const override { return inner_.has_label(node, label); }
  bool scan(entity_kind kind, id_visitor visit) const override { return inner_.scan(kind, visit); }
  bool scan_relationships(std::span<const token> types, function_ref<bool(entity_id, token)> visit) const override {
    return inner_.scan_relationships(types, visit);
  }
  bool scan_label(token label, id_visitor visit) const override { return inner_.scan_label(label, visit); }
  bool expand(entity_id node, direction way, std::span<const token> types,
              function_ref<bool(const edge&)> visit) const override {
    return inner_.expand(node, way, types, visit);
  }
  std::int64_t degree(entity_id node, direction way, std::span<const token> types) const override {
    return inner_.degree(node, way, types);
  }
  std::int64_t estimated_degree(entity_id node, direction way, std::span<const token> types) const override {
    return inner_.estimated_degree(node, way, types);
  }
  void prefetch(entity_kind kind, std::span<const entity_id> ids, entity_parts wanted) const override {
    inner_.prefetch(kind, ids, wanted);
  }
  std::vector<const index_definition*> indexes() const override { return inner_.indexes(); }
  bool scan_index(std::string_view name, const index_range& range, id_visitor visit) const override {
    return inner_.scan_index(name, range, visit);
  }
  bool has_duplicates(std::string_view index) const override { return inner_.has_duplicates(index); }
  const text_index& postings(std::string_view name) const override { return inner_.postings(name); }
  const text_analyzers* analyzers() const override { return inner_.analyzers(); }
  std::int64_t count(entity_kind kind) const override { return inner_.count(kind); }
  std::int64_t count(entity_kind kind, token label) const override { return inner_.count(kind, label); }
  index_statistics statistics(std::string_view index) const override { return inner_.statistics(index); }
  std::size_t index_bytes() const override { return inner_.index_bytes(); }
  void depend_on_index(std::string_view name) const override { inner_.depend_on_index(name); }
  void depend_on_schema() const override { inner_.depend_on_schema(); }
  entity_id add_virtual(node_record record) override { return inner_.add_virtual(std::move(record)); }
  entity_id add_virtual(relationship_record record) override { return inner_.add_virtual(std::move(record)); }
  entity_id next_id(entity_kind kind) const override { return inner_.next_id(kind); }
  token intern(std::string_view name) override { return inner_.intern(name); }
  entity_id take_id(entity_kind kind) override { return inner_.take_id(kind); }
  void put(entity_id id, node_record record) override { inner_.put(id, std::move(record)); }
  void put(entity_id id, relationship_record record) override { inner_.put(id, std::move(record)); }
  void erase(entity_kind kind, entity_id id) override { inner_.erase(kind, id); }
  void add_index(index_definition definition) override { inner_.add_index(std::move(definition)); }
  void drop_index(std::string_view name) override { inner_.drop_index(name); }
  std::function<void()> savepoint() override { return inner_.savepoint(); }
  void return_ids(entity_kind kind, entity_id first, entity_id end) noexcept override {
    inner_.return_ids(kind, first, end);
  }

 protected:
  graph& inner() const { return inner_; }

 private:
  graph& inner_;
};

}  // namespace waggle::graph_query
