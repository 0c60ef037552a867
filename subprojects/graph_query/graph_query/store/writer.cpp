#include "graph_query/store/writer.hpp"

#include <algorithm>
#include <set>

#include "graph_query/error.hpp"
#include "graph_query/limits.hpp"
#include "graph_query/store/entities.hpp"
#include "graph_query/store/text_analyzers.hpp"
#include "graph_query/values/comparison.hpp"
#include "graph_query/values/printing.hpp"

namespace waggle::graph_query {
namespace {

/// About what a record takes in memory, with its entries in adjacency and indexes.
constexpr std::size_t entity_bytes = 256;

void check_name(std::string_view name) {
  if (name.empty() || name.size() > limits::name_bytes || name.find('\0') != std::string_view::npos)
    fail(errors::invalid_argument, "A name in the graph has 1 to {} bytes and no NUL character", limits::name_bytes);
}

void check_storable(const std::string& key, const value& v) {
  if (v.is_in(types::scalar)) return;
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

std::string describe_index(const graph& g, const index_definition& index) {
  auto text = index.label == no_token ? "node" : g.token_name(index.label);
  for (const auto label : index.more_labels) text += "|" + g.token_name(label);
  text += "(";
  for (const auto key : index.properties) text += g.token_name(key) + (key == index.properties.back() ? ")" : ", ");
  return text;
}

std::string generated_name(const graph& g, const index_definition& index) {
  std::string stem = index.unique ? "constraint" : "index";
  if (index.kind != index_kind::range) stem = index.kind == index_kind::vector ? "vector" : "fulltext";
  if (index.label != no_token) stem += "_" + g.token_name(index.label);
  for (const auto key : index.properties) stem += "_" + g.token_name(key);
  auto name = stem;
  for (int number = 2; g.find_index(name); ++number) name = stem + "_" + std::to_string(number);
  return name;
}

std::vector<token> labels_of(const index_definition& index) {
  auto labels = index.more_labels;
  if (index.label != no_token) labels.push_back(index.label);
  return labels;
}

void check_members(const graph& g, const std::vector<token>& members, std::string_view what) {
  if (members.size() > limits::index_members)
    fail(errors::invalid_argument, "An index has at most {} labels and as many properties", limits::index_members);
  if (std::set(members.begin(), members.end()).size() != members.size())
    fail(errors::invalid_argument, "An index cannot have the same {} twice", what);
  if (std::ranges::any_of(members, [&](token t) { return t >= g.token_count(); }))
    fail(errors::invalid_argument, "An index has a {} that the graph does not know", what);
}

void check_analyzer(const graph& g, const std::string& analyzer) {
  if (!g.analyzers()) fail(errors::invalid_argument, "This graph has no text analyzers, and so no full-text indexes");
  const auto names = g.analyzers()->names();
  if (std::ranges::find(names, analyzer) == names.end())
    fail(errors::invalid_argument, "Unknown analyzer `{}`; db.index.fulltext.listAvailableAnalyzers() lists them",
         analyzer);
}

/// Everything but the name.
void check_definition(const graph& g, const index_definition& index) {
  const auto require = [](bool condition, std::string_view message) {
    if (!condition) fail(errors::invalid_argument, "{}", message);
  };
  require(index.kind <= index_kind::fulltext && index.entities <= entity_kind::relationship &&
              index.similarity <= vector_similarity::euclidean,
          "An index has an unknown kind, entity type or similarity");
  require(!index.properties.empty(), "An index needs a property");
  require(index.label != no_token || (index.kind == index_kind::range && index.entities == entity_kind::node),
          "An index needs a label or a type");
  check_members(g, index.properties, "property");
  check_members(g, labels_of(index), "label");
  require(!index.unique || index.kind == index_kind::range, "Only a range index can be unique");
  if (index.kind == index_kind::vector) {
    require(index.properties.size() == 1, "A vector index has one property");
    if (index.dimensions == 0 || index.dimensions > limits::vector_dimensions)
      fail(errors::invalid_argument, "A vector index has 1 to {} dimensions", limits::vector_dimensions);
  } else {
    require(index.dimensions == 0 && index.similarity == vector_similarity::cosine,
            "Only a vector index has dimensions and a similarity");
  }
  if (index.kind == index_kind::fulltext) return check_analyzer(g, index.analyzer);
  require(index.more_labels.empty(), "Only a full-text index can have several labels or types");
  require(index.analyzer.empty(), "Only a full-text index has an analyzer");
}

bool have_same_schema(const index_definition& a, const index_definition& b) {
  if (a.kind != b.kind || a.entities != b.entities) return false;
  if (a.kind != index_kind::fulltext) return a.label == b.label && a.properties == b.properties;
  return std::ranges::is_permutation(labels_of(a), labels_of(b)) &&
         std::ranges::is_permutation(a.properties, b.properties);
}

}  // namespace

void check_index(const graph& g, const index_definition& index) {
  check_name(index.name);
  check_definition(g, index);
}

std::vector<entity_id> graph_writer::touched_ids::take_sorted() {
  std::vector<entity_id> sorted(older.begin(), older.end());
  std::sort(sorted.begin(), sorted.end());
  for (; first_new < end_of_new; ++first_new) sorted.push_back(first_new);
  if (!older.empty()) older = {};
  some_reported = some_reported || !sorted.empty();
  return sorted;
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
  // One text that many entities share has postings for each of them.
  const auto before = graph_.index_bytes();
  graph_.put(id, std::move(record));
  if (const auto after = graph_.index_bytes(); after > before) memory_.add(after - before);
}

entity_id graph_writer::new_id(entity_kind kind) {
  memory_.add(entity_bytes);
  auto& ids = touched_.at(static_cast<std::size_t>(kind));
  const auto id = graph_.next_id(kind);
  // Somebody else may have taken ids in between.
  if (id != ids.end_of_new) {
    for (; ids.first_new < ids.end_of_new; ++ids.first_new) ids.older.insert(ids.first_new);
    ids.first_new = id;
  }
  ids.end_of_new = id + 1;
  return id;
}

void graph_writer::touch(entity_kind kind, entity_id id) {
  auto& ids = touched_.at(static_cast<std::size_t>(kind));
  if (id >= ids.end_of_new)
    for (; ids.first_new < ids.end_of_new; ++ids.first_new) ids.older.insert(ids.first_new);
  if ((id < ids.first_new || id >= ids.end_of_new) && ids.older.insert(id).second) memory_.add(entity_bytes);
}

bool graph_writer::visit_touched(entity_kind kind, function_ref<void(entity_id)> visit) const {
  const auto& ids = touched_.at(static_cast<std::size_t>(kind));
  if (ids.some_reported) return false;
  for (const auto id : ids.older) visit(id);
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
  if (!content.is_in(types::scalar)) check_storable(graph_.token_name(key), content);
  if (present) {
    at->content = content;
  } else {
    memory_.add(sizeof(property));
    list.insert(at, {key, content});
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
    existing(graph_, *node);
  }
  const auto id = new_id(entity_kind::relationship);
  put(id, relationship_record{type, start.id(), end.id(), std::move(properties)});
  ++counters_.relationships_created;
  return value::relationship(id, type);
}

void graph_writer::set_properties(const value& entity, const value_map& properties, bool replace) {
  budget::spend(existing(graph_, entity).properties->size());
  touch(kind_of(entity), entity.id());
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
  touch(entity_kind::node, node.id());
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
  touch(entity_kind::node, node.id());
  put(node.id(), std::move(record));
}

void graph_writer::erase(const value& entity, bool detach) {
  const auto kind = kind_of(entity);
  if (detach && kind == entity_kind::node) {
    value_list attached;
    graph_.expand(entity.id(), direction::both, {}, [&](const edge& e) {
      touch(entity_kind::relationship, e.relationship);
      attached.push_back(value::relationship(e.relationship, e.type));
      return true;
    });
    for (const auto& relationship : attached) erase(relationship, false);
  }
  if (!graph_.view(kind, entity.id()).properties) return;
  touch(kind, entity.id());
  graph_.erase(kind, entity.id());
  ++(kind == entity_kind::node ? counters_.nodes_deleted : counters_.relationships_deleted);
}

void graph_writer::create_index(index_definition index, bool unless_exists) {
  if (index.kind == index_kind::fulltext && index.analyzer.empty() && graph_.analyzers())
    index.analyzer = graph_.analyzers()->default_name();
  check_definition(graph_, index);
  const auto others = graph_.indexes();
  for (const auto* other : others) {
    budget::spend(1 + other->properties.size() * other->properties.size() / 64);
    if (!have_same_schema(*other, index) && other->name != index.name) continue;
    // A plain index does not do the work of a constraint, so that request is not silently dropped.
    if (unless_exists && (other->unique || !index.unique)) return;
    fail(errors::schema_conflict, "{} `{}` on {} exists already", other->unique ? "Constraint" : "Index", other->name,
         describe_index(graph_, *other));
  }
  if (others.size() >= limits::indexes)
    fail(errors::too_many_indexes, "A graph has at most {} indexes and constraints", limits::indexes);
  if (index.name.empty()) index.name = generated_name(graph_, index);
  check_name(index.name);
  graph_.add_index(index);
  indexes_changed_ = true;
  ++(index.unique ? counters_.constraints_added : counters_.indexes_added);
  if (!index.unique) return;
  const auto counts = graph_.statistics(index.name);
  if (counts.entries == counts.distinct_keys) return;
  graph_.scan_indexed(index, [&](entity_id id) {
    check_unique(index, id);
    return true;
  });
}

void graph_writer::drop_index(const std::string& name, bool constraint, bool if_exists) {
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
  if (key.is_null() || graph_.scan_index(index.name, key, key, [&](entity_id other) { return other == id; })) return;
  fail(errors::not_unique, "Constraint `{}` allows only one {} with {}", index.name, describe_index(graph_, index),
       literal_text(key));
}

std::function<void()> graph_writer::savepoint() {
  return [this, restore_graph = graph_.savepoint(), counters = counters_] {
    restore_graph();
    counters_ = counters;
    for (auto& ids : touched_) ids.take_sorted();
    indexes_changed_ = false;
    memory_.clear();
  };
}

graph_changes graph_writer::finish() {
  graph_changes changes{touched_[0].take_sorted(), touched_[1].take_sorted(), std::exchange(indexes_changed_, false)};
  if (changes.empty()) return changes;
  for (const auto id : changes.nodes)
    if (!graph_.node(id) && !graph_.expand(id, direction::both, {}, [](const edge&) { return false; }))
      fail(errors::connected_node, "Node {} still has relationships; delete them too, or use DETACH DELETE", id);
  for (const auto* index : graph_.indexes()) {
    if (!index->unique) continue;
    if (const auto counts = graph_.statistics(index->name); counts.entries == counts.distinct_keys) continue;
    for (const auto id : index->entities == entity_kind::node ? changes.nodes : changes.relationships) {
      budget::spend();
      check_unique(*index, id);
    }
  }
  memory_.clear();
  return changes;
}

}  // namespace waggle::graph_query
