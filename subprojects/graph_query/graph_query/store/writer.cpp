#include "graph_query/store/writer.hpp"

#include <algorithm>
#include <set>

#include "graph_query/error.hpp"
#include "graph_query/limits.hpp"
#include "graph_query/store/embedding.hpp"
#include "graph_query/store/entities.hpp"
#include "graph_query/store/index_rules.hpp"
#include "graph_query/store/text_analyzers.hpp"
#include "graph_query/values/comparison.hpp"
#include "graph_query/values/printing.hpp"

namespace waggle::graph_query {
namespace {

/// About what a record takes in memory, with its entries in adjacency and indexes.
constexpr std::size_t entity_bytes = 256;
/// A deletion frees about as many pages as it copies.
constexpr std::size_t deletion_bytes = 32;

/// A list of integers and floats is stored as one of floats.
value storable(const std::string& key, const value& v) {
  if (v.is_in(types::scalar | types::bytes)) return v;
  if (!v.is(value_type::list))
    fail(errors::invalid_property, "Property `{}` cannot be {}; store a scalar or a list of scalars", key,
         name_of(v.type()));
  const auto& items = v.as_list();
  budget::spend(items.size());
  for (const auto& item : items) {
    if (!item.is_in(types::scalar))
      fail(errors::invalid_property, "Property `{}` cannot be a list with {}", key, name_of(item.type()));
    if (rank_of(item.type()) != rank_of(items[0].type()))
      fail(errors::invalid_property, "Property `{}` cannot be a list of both {} and {}", key, name_of(items[0].type()),
           name_of(item.type()));
  }
  if (std::ranges::all_of(items, [&](const value& item) { return item.is(items[0].type()); })) return v;
  value_list floats;
  floats.reserve(items.size());
  for (const auto& item : items) floats.push_back(value::floating(item.as_number()));
  return value::list(std::move(floats));
}

/// Returns how many were new.
std::int64_t append_new(std::vector<token>& labels, const std::vector<token>& more) {
  const auto before = std::ssize(labels);
  for (const auto label : more) {
    budget::spend_on_bytes(labels.size() * sizeof(token));
    if (std::ranges::find(labels, label) == labels.end()) labels.push_back(label);
  }
  return std::ssize(labels) - before;
}

}  // namespace

std::vector<entity_id> graph_writer::touched_ids::sorted() const {
  std::vector<entity_id> ids;
  older.scan([&](entity_id id) {
    ids.push_back(id);
    return true;
  });
  for (auto id = first_new; id < end_of_new; ++id) ids.push_back(id);
  return ids;
}

void graph_writer::touched_ids::clear() {
  some_reported = some_reported || older.size() > 0 || first_new < end_of_new;
  older = {};
  first_new = end_of_new;
}

graph_writer::~graph_writer() {
  const auto& [nodes, relationships] = touched_;
  if (nodes.first_new < nodes.end_of_new) graph_.return_ids(entity_kind::node, nodes.first_new, nodes.end_of_new);
  if (relationships.first_new < relationships.end_of_new)
    graph_.return_ids(entity_kind::relationship, relationships.first_new, relationships.end_of_new);
}

token graph_writer::intern(std::string_view name) {
  budget::spend_on_bytes(name.size());
  if (const auto known = graph_.find_token(name); known != no_token) return known;
  check_name(name);
  memory_.add(2 * (sizeof(std::string) + name.size()));
  return graph_.intern(name);
}

template <class Record>
void graph_writer::put(entity_id id, Record record) {
  for (auto& p : record.properties) {
    if (!can_be_embedding(p.content)) continue;
    p.content = as_embedding(p.content);
    memory_.add(p.content.as_embedding().shape.bytes());
    embedding_bytes_ += p.content.as_embedding().shape.bytes();
  }
  // One text that many entities share has postings for each of them.
  const auto before = graph_.index_bytes();
  graph_.put(id, std::move(record));
  if (const auto after = graph_.index_bytes(); after > before) memory_.add(after - before);
}

entity_id graph_writer::new_id(entity_kind kind) {
  memory_.add(entity_bytes);
  auto& ids = touched_.at(static_cast<std::size_t>(kind));
  const auto id = graph_.take_id(kind);
  // Somebody else may have taken ids in between.
  if (id != ids.end_of_new) {
    for (; ids.first_new < ids.end_of_new; ++ids.first_new) ids.older.set(ids.first_new, true);
    ids.first_new = id;
  }
  ids.end_of_new = id + 1;
  return id;
}

void graph_writer::touch(entity_kind kind, entity_id id, std::size_t bytes) {
  if (id < 0) fail(errors::wrong_type, "A virtual node or relationship cannot be changed");
  auto& ids = touched_.at(static_cast<std::size_t>(kind));
  if (id >= ids.end_of_new)
    for (; ids.first_new < ids.end_of_new; ++ids.first_new) ids.older.set(ids.first_new, true);
  if ((id >= ids.first_new && id < ids.end_of_new) || ids.older.contains(id)) return;
  ids.older.set(id, true);
  memory_.add(bytes);
}

bool graph_writer::visit_touched(entity_kind kind, function_ref<void(entity_id)> visit) const {
  const auto& ids = touched_.at(static_cast<std::size_t>(kind));
  if (ids.some_reported) return false;
  ids.older.scan([&](entity_id id) {
    visit(id);
    return true;
  });
  for (auto id = ids.first_new; id < ids.end_of_new; ++id) visit(id);
  return true;
}

void graph_writer::assign(property_list& list, token key, const value& content) {
  budget::spend_on_bytes(list.size() * sizeof(property));
  auto* at = std::partition_point(list.begin(), list.end(), [&](const property& p) { return p.key < key; });
  const bool present = at != list.end() && at->key == key;
  if (content.is_null() && !present) return;
  ++counters_.properties_set;
  if (content.is_null()) {
    list.erase(at, at + 1);
    return;
  }
  auto stored = content.is_in(types::scalar) ? content : storable(graph_.token_name(key), content);
  if (present) {
    at->content = std::move(stored);
  } else {
    memory_.add(sizeof(property));
    list.insert(at, {key, std::move(stored)});
  }
}

void graph_writer::apply(property_list& list, const value_map& properties) {
  if (list.empty()) list.reserve(properties.size());
  for (const auto& [key, content] : properties)
    assign(list, content.is_null() ? graph_.find_token(key) : intern(key), content);
}

value graph_writer::create_node(const std::vector<token>& labels, const value_map& properties) {
  property_list list;
  apply(list, properties);
  return insert_node(labels, std::move(list));
}

value graph_writer::create_relationship(token type, const value& start, const value& end, const value_map& properties) {
  property_list list;
  apply(list, properties);
  return insert_relationship(type, start, end, std::move(list));
}

property_list graph_writer::uncounted(const value_map& properties) {
  property_list list;
  for (const auto& [key, content] : properties) list.push_back({intern(key), content});
  return list;
}

value graph_writer::show_node(token label, const value_map& properties) {
  return value::node(graph_.add_virtual(node_record{{label}, uncounted(properties)}));
}

value graph_writer::show_relationship(token type, const value& start, const value& end, const value_map& properties) {
  return value::relationship(graph_.add_virtual(relationship_record{type, start.id(), end.id(), uncounted(properties)}),
                             type);
}

value graph_writer::insert_node(const std::vector<token>& labels, property_list properties) {
  node_record record{{}, std::move(properties)};
  counters_.labels_added += append_new(record.labels, labels);
  memory_.add(record.labels.size() * sizeof(property));
  const auto id = new_id(entity_kind::node);
  put(id, std::move(record));
  ++counters_.nodes_created;
  return value::node(id);
}

value graph_writer::insert_relationship(token type, const value& start, const value& end, property_list properties) {
  for (const auto* node : {&start, &end}) {
    if (!node->is(value_type::node))
      fail(errors::wrong_type, "A relationship needs a node at each end, but got {}", name_of(node->type()));
    if (!graph_.has_node(node->id())) existing(graph_, *node);
  }
  // An embedding belongs to one entity.
  for (auto& p : properties) p.content = readable(p.content);
  const auto id = new_id(entity_kind::relationship);
  put(id, relationship_record{type, start.id(), end.id(), std::move(properties)});
  ++counters_.relationships_created;
  return value::relationship(id, type);
}

void graph_writer::set_properties(const value& entity, const value_map& properties, bool replace) {
  budget::spend(existing(graph_, entity).properties->size());
  touch(kind_of(entity), entity.id(), entity_bytes);
  const auto update = [&](auto record) {
    const auto is_absent = [&](const property& p) { return !find(properties, graph_.token_name(p.key)); };
    auto& list = record.properties;
    const auto* kept_end = replace ? std::remove_if(list.begin(), list.end(), is_absent) : list.end();
    counters_.properties_set += list.end() - kept_end;
    list.erase(kept_end, list.end());
    apply(list, properties);
    put(entity.id(), std::move(record));
  };
  if (entity.is(value_type::node)) {
    update(*graph_.node(entity.id()));
  } else {
    update(*graph_.relationship(entity.id()));
  }
}

void graph_writer::add_labels(const value& node, const std::vector<token>& labels) {
  budget::spend(existing(graph_, node).properties->size());
  auto record = *graph_.node(node.id());
  const auto added = append_new(record.labels, labels);
  if (added == 0) return;
  counters_.labels_added += added;
  memory_.add(static_cast<std::size_t>(added) * sizeof(property));
  touch(entity_kind::node, node.id(), entity_bytes);
  put(node.id(), std::move(record));
}

void graph_writer::remove_labels(const value& node, const std::vector<token>& labels) {
  budget::spend(existing(graph_, node).properties->size());
  auto record = *graph_.node(node.id());
  const std::set<token> unwanted(labels.begin(), labels.end());
  budget::spend(record.labels.size());
  const auto removed = std::erase_if(record.labels, [&](token label) { return unwanted.contains(label); });
  if (removed == 0) return;
  counters_.labels_removed += static_cast<std::int64_t>(removed);
  touch(entity_kind::node, node.id(), entity_bytes);
  put(node.id(), std::move(record));
}

void graph_writer::erase(const value& entity, bool detach) {
  const auto kind = kind_of(entity);
  if (detach && kind == entity_kind::node) {
    value_list attached;
    graph_.expand(entity.id(), direction::both, {}, [&](const edge& e) {
      touch(entity_kind::relationship, e.relationship, deletion_bytes);
      attached.push_back(value::relationship(e.relationship, e.type));
      return true;
    });
    for (const auto& relationship : attached) erase(relationship, false);
  }
  if (!graph_.view(kind, entity.id()).properties) return;
  touch(kind, entity.id(), deletion_bytes);
  graph_.erase(kind, entity.id());
  ++(kind == entity_kind::node ? counters_.nodes_deleted : counters_.relationships_deleted);
}

void graph_writer::create_index(index_definition index, bool unless_exists) {
  if (const auto* analyzers = graph_.analyzers();
      analyzers && index.kind == index_kind::fulltext && index.analyzer.empty())
    index.analyzer = analyzers->default_name();
  graph_.depend_on_schema();
  check_definition(graph_, index);
  if (!is_new_index(graph_, index, unless_exists)) return;
  if (graph_.indexes().size() >= limits::indexes)
    fail(errors::too_many_indexes, "A graph has at most {} indexes and constraints", limits::indexes);
  if (index.name.empty()) index.name = generated_name(graph_, index);
  check_name(index.name);
  graph_.add_index(index);
  indexes_changed_ = true;
  ++(index.unique ? counters_.constraints_added : counters_.indexes_added);
  if (!index.unique || !graph_.has_duplicates(index.name)) return;
  graph_.scan_indexed(index, [&](entity_id id) {
    check_unique(index, id);
    return true;
  });
}

void graph_writer::drop_index(const std::string& name, bool constraint, bool if_exists) {
  graph_.depend_on_schema();
  const auto* index = graph_.find_index(name);
  if (index && index->unique && !constraint)
    fail(errors::owned_index, "Index `{}` belongs to a constraint; use DROP CONSTRAINT", name);
  if (!index || index->unique != constraint) {
    if (if_exists) return;
    fail(errors::schema_not_found, "{} `{}` does not exist", constraint ? "Constraint" : "Index", name);
  }
  graph_.drop_index(name);
  indexes_changed_ = true;
  ++(constraint ? counters_.constraints_removed : counters_.indexes_removed);
}

void graph_writer::check_unique(const index_definition& index, entity_id id) const {
  const auto key = index_key(index, graph_.view(index.entities, id));
  if (key.is_null()) return;
  graph_.seek_key(index.name, key, [&](entity_id other) {
    if (other != id) refuse_duplicate(graph_, index, other, key);
    return true;
  });
}

std::function<void()> graph_writer::savepoint() {
  return [this, restore_graph = graph_.savepoint(), counters = counters_] {
    restore_graph();
    counters_ = counters;
    for (auto& ids : touched_) ids.clear();
    embedding_bytes_ = 0;
    indexes_changed_ = false;
    memory_.clear();
  };
}

void check_deleted_nodes(const graph& g, const graph_changes& changes) {
  for (const auto id : changes.nodes)
    if (!g.has_node(id) && !g.expand(id, direction::both, {}, [](const edge&) { return false; }))
      fail(errors::connected_node, "Node {} still has relationships; delete them too, or use DETACH DELETE", id);
}

graph_changes graph_writer::finish(bool ends_transaction) {
  graph_changes changes{touched_[0].sorted(), touched_[1].sorted(), std::exchange(indexes_changed_, false),
                        std::exchange(embedding_bytes_, 0)};
  if (changes.empty()) return changes;
  if (ends_transaction) check_deleted_nodes(graph_, changes);
  for (const auto* index : graph_.indexes()) {
    if (!index->unique || !graph_.has_duplicates(index->name)) continue;
    for (const auto id : index->entities == entity_kind::node ? changes.nodes : changes.relationships) {
      budget::spend();
      check_unique(*index, id);
    }
  }
  for (auto& ids : touched_) ids.clear();
  memory_.clear();
  return changes;
}

}  // namespace waggle::graph_query
