#include "graph_query/store/memory_graph.hpp"

#include <algorithm>
#include <array>
#include <atomic>

#include "graph_query/budget.hpp"
#include "graph_query/error.hpp"
#include "graph_query/store/persistent_map.hpp"
#include "graph_query/values/comparison.hpp"

namespace waggle::graph_query {
namespace {

editor new_editor() {
  static std::atomic<std::uint64_t> last = 0;
  return editor{++last};
}

/// Visits the entries from the first one that is not before the range, for as long as they are within it.
template <class Map, class IsBefore, class IsWithin, class Visit>
bool scan_range(const Map& map, const IsBefore& is_before, const IsWithin& is_within, const Visit& visit) {
  bool wanted = true;
  map.scan(is_before, [&](const auto& key, const auto& mapped) {
    if (!is_within(key)) return false;
    budget::spend();
    wanted = visit(key, mapped);
    return wanted;
  });
  return wanted;
}

template <class Map>
bool scan_ids(const Map& map, graph::id_visitor visit) {
  return scan_range(
      map, [](entity_id) { return false; }, [](entity_id) { return true; },
      [&](entity_id id, const auto&) { return visit(id); });
}

struct edge_key {
  entity_id node;
  direction way;
  token type;
  entity_id relationship;
  auto operator<=>(const edge_key&) const = default;
};

std::size_t bytes_of(const entity_view& entity) {
  if (!entity.properties) return 0;
  std::size_t bytes = 160;
  for (const auto& p : *entity.properties) bytes += sizeof(token) + p.content.weight();
  return bytes;
}

}  // namespace

struct memory_graph::contents {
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

  const text_analyzers* analyzers_ = nullptr;
  editor editor_ = new_editor();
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
  std::size_t record_bytes_ = 0;
};

memory_graph::memory_graph(const text_analyzers* analyzers) : contents_(std::make_unique<contents>()) {
  contents_->analyzers_ = analyzers;
}

memory_graph::memory_graph(const memory_graph& other) : contents_(std::make_unique<contents>(*other.contents_)) {
  contents_->editor_ = new_editor();
}

memory_graph::~memory_graph() = default;

std::unique_ptr<memory_graph> memory_graph::fork(const std::shared_ptr<const memory_graph>& original) {
  return std::unique_ptr<memory_graph>(new memory_graph(*original));
}

std::shared_ptr<const memory_graph> memory_graph::checkpoint() {
  contents_->editor_ = new_editor();
  return std::shared_ptr<const memory_graph>(new memory_graph(*this));
}

void memory_graph::reserve_ids(entity_kind kind, entity_id next) {
  auto& present = contents_->next_ids_.at(static_cast<std::size_t>(kind));
  present = std::max(present, next);
}

std::size_t memory_graph::memory_bytes() const {
  auto bytes = contents_->record_bytes_;
  for (const auto& index : contents_->indexes_) bytes += index.entries.size() * 40;
  return bytes;
}

token memory_graph::token_count() const { return static_cast<token>(contents_->names_.size()); }
const node_record* memory_graph::node(entity_id id) const { return contents_->nodes_.find(id); }
const relationship_record* memory_graph::relationship(entity_id id) const { return contents_->relationships_.find(id); }
const text_analyzers* memory_graph::analyzers() const { return contents_->analyzers_; }
entity_id memory_graph::next_id(entity_kind kind) const {
  return contents_->next_ids_.at(static_cast<std::size_t>(kind));
}

bool memory_graph::has_label(entity_id node, token label) const {
  const auto labels = view(entity_kind::node, node).labels;
  return std::ranges::find(labels, label) != labels.end();
}

bool memory_graph::scan_relationships(function_ref<bool(entity_id, const relationship_record&)> visit) const {
  return scan_range(contents_->relationships_, [](entity_id) { return false; }, [](entity_id) { return true; }, visit);
}

std::int64_t memory_graph::degree(entity_id node, direction way, std::span<const token> types) const {
  std::int64_t found = 0;
  expand(node, way, types, [&](const edge&) { return ++found > 0; });
  return found;
}

const text_index& memory_graph::postings(std::string_view name) const {
  fail(errors::schema_not_found, "Index `{}` has no postings", name);
}

token memory_graph::find_token(std::string_view name) const {
  const auto* found = contents_->tokens_.find(name);
  return found ? *found : no_token;
}

const std::string& memory_graph::token_name(token t) const { return *contents_->names_.find(t); }

token memory_graph::intern(std::string_view name) {
  if (const auto* found = contents_->tokens_.find(name)) return *found;
  const auto t = token_count();
  contents_->tokens_.put(contents_->editor_, std::string(name), t);
  contents_->names_.put(contents_->editor_, t, std::string(name));
  return t;
}

bool memory_graph::scan(entity_kind kind, id_visitor visit) const {
  return kind == entity_kind::node ? scan_ids(contents_->nodes_, visit) : scan_ids(contents_->relationships_, visit);
}

bool memory_graph::scan_label(token label, id_visitor visit) const {
  return scan_range(
      contents_->nodes_by_label_, [&](const auto& key) { return key.first < label; },
      [&](const auto& key) { return key.first == label; },
      [&](const auto& key, no_value) { return visit(key.second); });
}

bool memory_graph::contents::expand_one(const edge_key& first, bool any_type, bool skip_loops,
                                        function_ref<bool(const edge&)> visit) const {
  return scan_range(
      edges_, [&](const edge_key& key) { return key < first; },
      [&](const edge_key& key) {
        return key.node == first.node && key.way == first.way && (any_type || key.type == first.type);
      },
      [&](const edge_key& key, entity_id neighbour) {
        return (skip_loops && neighbour == key.node) || visit({key.relationship, key.type, neighbour});
      });
}

bool memory_graph::expand(entity_id node, direction way, std::span<const token> types,
                          function_ref<bool(const edge&)> visit) const {
  for (const auto side : {direction::outgoing, direction::incoming}) {
    if (way != side && way != direction::both) continue;
    const bool skip_loops = way == direction::both && side == direction::incoming;
    budget::spend(1 + types.size());
    if (types.empty() && !contents_->expand_one({node, side, 0, 0}, true, skip_loops, visit)) return false;
    for (const auto type : types)
      if (!contents_->expand_one({node, side, type, 0}, false, skip_loops, visit)) return false;
  }
  return true;
}

bool memory_graph::contents::index_entry::operator<(const index_entry& other) const {
  const auto by_key = order(key, other.key);
  return std::is_eq(by_key) ? id < other.id : std::is_lt(by_key);
}

bool memory_graph::contents::ordered_index::contains(const value& key) const {
  bool found = false;
  entries.scan([&](const index_entry& e) { return std::is_lt(order(e.key, key)); },
               [&](const index_entry& e, no_value) {
                 found = std::is_eq(order(e.key, key));
                 return false;
               });
  return found;
}

std::vector<const index_definition*> memory_graph::indexes() const {
  std::vector<const index_definition*> definitions;
  definitions.reserve(contents_->indexes_.size());
  for (const auto& index : contents_->indexes_) definitions.push_back(index.definition.get());
  return definitions;
}

const memory_graph::contents::ordered_index& memory_graph::contents::index_named(std::string_view name) const {
  for (const auto& index : indexes_)
    if (index.definition->name == name) return index;
  fail(errors::schema_not_found, "Index `{}` does not exist", name);
}

bool memory_graph::scan_index(std::string_view name, const value& low, const value& high, id_visitor visit) const {
  const int rank = rank_of(low.is_null() ? high.type() : low.type());
  return scan_range(
      contents_->index_named(name).entries,
      [&](const contents::index_entry& e) {
        return low.is_null() ? rank_of(e.key.type()) < rank : std::is_lt(order(e.key, low));
      },
      [&](const contents::index_entry& e) {
        return high.is_null() ? rank_of(e.key.type()) == rank : std::is_lteq(order(e.key, high));
      },
      [&](const contents::index_entry& e, no_value) { return visit(e.id); });
}

std::int64_t memory_graph::count(entity_kind kind) const {
  return static_cast<std::int64_t>(kind == entity_kind::node ? contents_->nodes_.size()
                                                             : contents_->relationships_.size());
}

std::int64_t memory_graph::count(entity_kind kind, token label) const {
  const auto* found = contents_->label_counts_.find(std::pair(kind, label));
  return found ? *found : 0;
}

index_statistics memory_graph::statistics(std::string_view index) const {
  const auto& found = contents_->index_named(index);
  return {static_cast<std::int64_t>(found.entries.size()), found.distinct_keys};
}

void memory_graph::contents::count_label(entity_kind kind, entity_id id, token label, int change) {
  const auto* before = label_counts_.find(std::pair(kind, label));
  label_counts_.put(editor_, {kind, label}, (before ? *before : 0) + change);
  if (kind != entity_kind::node) return;
  if (change > 0) {
    nodes_by_label_.put(editor_, {label, id}, {});
  } else {
    nodes_by_label_.erase(editor_, {label, id});
  }
}

void memory_graph::contents::reindex(ordered_index& index, entity_id id, const entity_view& before,
                                     const entity_view& after) {
  const auto old_key = index_key(*index.definition, before);
  auto new_key = index_key(*index.definition, after);
  if (std::is_eq(order(old_key, new_key))) return;
  if (!old_key.is_null()) {
    index.entries.erase(editor_, {old_key, id});
    if (!index.contains(old_key)) --index.distinct_keys;
  }
  if (!new_key.is_null()) {
    if (!index.contains(new_key)) ++index.distinct_keys;
    index.entries.put(editor_, {std::move(new_key), id}, {});
  }
}

void memory_graph::contents::derive(entity_kind kind, entity_id id, const entity_view& before,
                                    const entity_view& after) {
  budget::spend(1 + indexes_.size());
  record_bytes_ += bytes_of(after) - bytes_of(before);
  if (!std::ranges::equal(before.labels, after.labels)) {
    budget::spend(before.labels.size() + after.labels.size());
    for (const auto label : before.labels) count_label(kind, id, label, -1);
    for (const auto label : after.labels) count_label(kind, id, label, 1);
  }
  for (auto& index : indexes_)
    if (index.definition->entities == kind) reindex(index, id, before, after);
  auto& next = next_ids_.at(static_cast<std::size_t>(kind));
  next = std::max(next, id + 1);
}

void memory_graph::put(entity_id id, node_record record) {
  contents_->derive(entity_kind::node, id, view(entity_kind::node, id), {record.labels, &record.properties});
  contents_->nodes_.put(contents_->editor_, id, std::move(record));
}

void memory_graph::put(entity_id id, relationship_record record) {
  const auto before = view(entity_kind::relationship, id);
  contents_->derive(entity_kind::relationship, id, before, {{&record.type, 1}, &record.properties});
  if (!before.properties) {
    contents_->edges_.put(contents_->editor_, {record.start, direction::outgoing, record.type, id}, record.end);
    contents_->edges_.put(contents_->editor_, {record.end, direction::incoming, record.type, id}, record.start);
  }
  contents_->relationships_.put(contents_->editor_, id, std::move(record));
}

void memory_graph::erase(entity_kind kind, entity_id id) {
  const auto before = view(kind, id);
  if (!before.properties) return;
  contents_->derive(kind, id, before, {});
  if (kind == entity_kind::node) {
    contents_->nodes_.erase(contents_->editor_, id);
    return;
  }
  const auto& record = *relationship(id);
  contents_->edges_.erase(contents_->editor_, {record.start, direction::outgoing, record.type, id});
  contents_->edges_.erase(contents_->editor_, {record.end, direction::incoming, record.type, id});
  contents_->relationships_.erase(contents_->editor_, id);
}

void memory_graph::add_index(index_definition definition) {
  contents::ordered_index index{std::make_shared<const index_definition>(std::move(definition)), {}, 0};
  const auto kind = index.definition->entities;
  const auto add_entity = [&](entity_id id) {
    contents_->reindex(index, id, {}, view(kind, id));
    return true;
  };
  if (kind == entity_kind::node && index.definition->label != no_token) {
    scan_label(index.definition->label, add_entity);
  } else {
    scan(kind, add_entity);
  }
  contents_->indexes_.push_back(std::move(index));
}

void memory_graph::drop_index(std::string_view name) {
  contents_->indexes_.erase(contents_->indexes_.begin() + (&contents_->index_named(name) - contents_->indexes_.data()));
}

}  // namespace waggle::graph_query
