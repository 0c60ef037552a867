#pragma once
// A graph that counts its accesses: one for each record that is read or written, each scan or seek, and each entity
// that these find. One thread.
#include <cstdint>
#include <utility>

#include "graph_query/store/forwarding_graph.hpp"

namespace waggle::graph_query {

class counting_graph final : public forwarding_graph {
  /// Counts the scan, and what it visits.
  template <class Visit>
  auto counted(Visit visit) const {
    ++*accesses;
    return [this, visit](const auto&... found) {
      ++*accesses;
      return visit(found...);
    };
  }

 public:
  counting_graph(graph& inner, std::int64_t& counter) : forwarding_graph(inner), accesses(&counter) {}

  const node_record* node(entity_id id) const override {
    ++*accesses;
    return inner().node(id);
  }
  const relationship_record* relationship(entity_id id) const override {
    ++*accesses;
    return inner().relationship(id);
  }
  bool has_node(entity_id id) const override {
    ++*accesses;
    return inner().has_node(id);
  }
  bool has_label(entity_id node, token label) const override {
    ++*accesses;
    return inner().has_label(node, label);
  }
  bool scan(entity_kind kind, id_visitor visit) const override { return inner().scan(kind, counted(visit)); }
  bool scan_relationships(std::span<const token> types, function_ref<bool(entity_id, token)> visit) const override {
    return inner().scan_relationships(types, counted(visit));
  }
  bool scan_label(token label, id_visitor visit) const override { return inner().scan_label(label, counted(visit)); }
  bool expand(entity_id node, direction way, std::span<const token> types,
              function_ref<bool(const edge&)> visit) const override {
    return inner().expand(node, way, types, counted(visit));
  }
  std::int64_t degree(entity_id node, direction way, std::span<const token> types) const override {
    ++*accesses;
    return inner().degree(node, way, types);
  }
  bool scan_index(std::string_view name, const index_range& range, id_visitor visit) const override {
    return inner().scan_index(name, range, counted(visit));
  }
  std::int64_t count(entity_kind kind) const override {
    ++*accesses;
    return inner().count(kind);
  }
  std::int64_t count(entity_kind kind, token label) const override {
    ++*accesses;
    return inner().count(kind, label);
  }
  void put(entity_id id, node_record record) override {
    ++*accesses;
    inner().put(id, std::move(record));
  }
  void put(entity_id id, relationship_record record) override {
    ++*accesses;
    inner().put(id, std::move(record));
  }
  void erase(entity_kind kind, entity_id id) override {
    ++*accesses;
    inner().erase(kind, id);
  }

  /// Where it counts at present.
  std::int64_t* accesses;
};

}  // namespace waggle::graph_query
