#pragma once
// Changes the graph for one run of a statement: checks names, values and constraints, counts, and notes what it
// touched. One thread.
#include <array>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "graph_query/budget.hpp"
#include "graph_query/store/graph.hpp"
#include "graph_query/store/id_bitmap.hpp"

namespace waggle::graph_query {

struct update_counters {
  std::int64_t nodes_created = 0, nodes_deleted = 0;
  std::int64_t relationships_created = 0, relationships_deleted = 0;
  std::int64_t properties_set = 0;
  std::int64_t labels_added = 0, labels_removed = 0;
  std::int64_t indexes_added = 0, indexes_removed = 0;
  std::int64_t constraints_added = 0, constraints_removed = 0;
};

/// What may differ from before. The graph has the new state; an entity that it lacks was deleted.
struct graph_changes {
  /// Ascending.
  std::vector<entity_id> nodes, relationships;
  bool indexes = false;
  /// The numbers of new embeddings, which are in memory until they are stored.
  std::size_t embedding_bytes = 0;

  bool empty() const { return nodes.empty() && relationships.empty() && !indexes; }
};

/// Fails if one of the nodes is deleted, and still has relationships.
void check_deleted_nodes(const graph& g, const graph_changes& changes);

class graph_writer {
 public:
  explicit graph_writer(graph& g) : graph_(g) {}
  /// Changes that were not finished are taken to be discarded with the graph.
  ~graph_writer();
  graph_writer(const graph_writer&) = delete;
  graph_writer& operator=(const graph_writer&) = delete;

  /// Fails for a name that cannot be stored.
  token intern(std::string_view name);

  /// Null properties are left out. A long list of floats becomes an embedding whenever its entity is written.
  value create_node(const std::vector<token>& labels, const value_map& properties);
  value create_relationship(token type, const value& start, const value& end, const value_map& properties);
  /// As `graph::add_virtual`. It is no change, so a statement that only reads may do it.
  value show_node(token label, const value_map& properties);
  value show_relationship(token type, const value& start, const value& end, const value_map& properties);
  /// `create_node` and `create_relationship` in two steps, for a caller that has the tokens of its keys. A null removes
  /// the property from the list.
  void assign(property_list& list, token key, const value& content);
  value insert_node(const std::vector<token>& labels, property_list properties);
  value insert_relationship(token type, const value& start, const value& end, property_list properties);
  /// A null removes the property. With `replace`, so does being absent.
  void set_properties(const value& entity, const value_map& properties, bool replace);
  void add_labels(const value& node, const std::vector<token>& labels);
  void remove_labels(const value& node, const std::vector<token>& labels);
  /// Does nothing to an entity that is deleted already.
  void erase(const value& entity, bool detach);

  /// An empty name is replaced by one that is made from the definition, and an empty analyzer by the default.
  void create_index(index_definition index, bool unless_exists);
  void drop_index(const std::string& name, bool constraint, bool if_exists);

  /// Checks the constraints, and at the end of a transaction the deleted nodes.
  graph_changes finish(bool ends_transaction = true);
  /// At the start of a transaction. Returns what takes the graph and the counters back to it.
  std::function<void()> savepoint();
  const update_counters& counters() const { return counters_; }
  /// Visits what this writer has changed. Returns false, without a visit, if `finish` has reported some of that.
  bool visit_touched(entity_kind kind, function_ref<void(entity_id)> visit) const;

 private:
  /// New entities have consecutive ids, so only the older ones need a set.
  struct touched_ids {
    entity_id first_new = 0;
    entity_id end_of_new = 0;
    id_bitmap older;
    bool some_reported = false;

    std::vector<entity_id> sorted() const;
    void clear();
  };

  template <class Record>
  void put(entity_id id, Record record);
  entity_id new_id(entity_kind kind);
  void touch(entity_kind kind, entity_id id, std::size_t bytes);
  void apply(property_list& list, const value_map& properties);
  property_list uncounted(const value_map& properties);
  void check_unique(const index_definition& index, entity_id id) const;

  graph& graph_;
  update_counters counters_;
  std::array<touched_ids, 2> touched_;
  bool indexes_changed_ = false;
  std::size_t embedding_bytes_ = 0;
  reservation memory_;
};

}  // namespace waggle::graph_query
