#pragma once
// A graph that notes what is read of it. A change reads the record that it replaces. One thread.
#include "graph_query/store/forwarding_graph.hpp"
#include "graph_query/store/read_set.hpp"

namespace waggle::graph_query {

class tracking_graph final : public forwarding_graph {
 public:
  tracking_graph(graph& inner, read_set& reads) : forwarding_graph(inner), reads_(reads) {}

  token find_token(std::string_view name) const override {
    const auto found = inner().find_token(name);
    if (found == no_token) reads_.add_missing_name(name);
    return found;
  }
  token token_count() const override {
    reads_.add_all_names();
    return inner().token_count();
  }
  const node_record* node(entity_id id) const override {
    reads_.add_record(entity_kind::node, id);
    return inner().node(id);
  }
  const relationship_record* relationship(entity_id id) const override {
    reads_.add_record(entity_kind::relationship, id);
    return inner().relationship(id);
  }
  bool has_node(entity_id id) const override {
    reads_.add_shape(id);
    return inner().has_node(id);
  }
  bool has_label(entity_id node, token label) const override {
    reads_.add_shape(node);
    return inner().has_label(node, label);
  }
  bool scan(entity_kind kind, id_visitor visit) const override {
    reads_.add_members(kind, {});
    return inner().scan(kind, visit);
  }
  bool scan_relationships(std::span<const token> types, function_ref<bool(entity_id, token)> visit) const override {
    reads_.add_members(entity_kind::relationship, types);
    return inner().scan_relationships(types, visit);
  }
  bool scan_label(token label, id_visitor visit) const override {
    reads_.add_members(entity_kind::node, {&label, 1});
    return inner().scan_label(label, visit);
  }
  bool expand(entity_id node, direction way, std::span<const token> types,
              function_ref<bool(const edge&)> visit) const override {
    reads_.add_neighbours(node, way, types);
    return inner().expand(node, way, types, visit);
  }
  bool expand_between(entity_id from, entity_id to, direction way, std::span<const token> types,
                      function_ref<bool(const edge&)> visit) const override {
    reads_.add_between(from, to, way, types);
    return inner().expand_between(from, to, way, types, visit);
  }
  std::int64_t degree(entity_id node, direction way, std::span<const token> types) const override {
    reads_.add_neighbours(node, way, types);
    return inner().degree(node, way, types);
  }
  bool scan_index(std::string_view name, const index_range& range, id_visitor visit) const override {
    reads_.add_range(name, range);
    return inner().scan_index(name, range, visit);
  }
  const text_index& postings(std::string_view name) const override {
    reads_.add_index(name);
    return inner().postings(name);
  }
  std::int64_t count(entity_kind kind) const override {
    reads_.add_members(kind, {});
    return inner().count(kind);
  }
  std::int64_t count(entity_kind kind, token label) const override {
    reads_.add_members(kind, {&label, 1});
    return inner().count(kind, label);
  }
  index_statistics statistics(std::string_view index) const override {
    reads_.add_index(index);
    return inner().statistics(index);
  }
  void depend_on_index(std::string_view name) const override { reads_.add_index(name); }
  void depend_on_schema() const override { reads_.add_schema(); }

 private:
  read_set& reads_;
};

}  // namespace waggle::graph_query
