#include "graph_query/store/memory_graph.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <utility>

#include "graph_query/budget.hpp"
#include "graph_query/error.hpp"
#include "graph_query/store/adjacency.hpp"
#include "graph_query/store/id_bitmap.hpp"
#include "graph_query/store/persistent_array.hpp"
#include "graph_query/store/persistent_map.hpp"
#include "graph_query/store/range_index.hpp"
#include "graph_query/store/text_index.hpp"

namespace waggle::graph_query {
namespace {

struct node_slot {
  node_record record;
  bool exists = false;

  bool empty() const { return !exists; }
};

struct relationship_slot {
  relationship_record record;

  bool empty() const { return record.type == no_token; }
};

/// A vector index has no entries: its vectors are the properties.
struct stored_index {
  std::shared_ptr<const index_definition> definition;
  range_index keys;
  text_index postings;

  std::size_t heap_bytes() const { return keys.heap_bytes() + postings.heap_bytes(); }
};

/// What its record points to.
std::size_t bytes_beyond_record(entity_kind kind, const entity_view& entity) {
  if (!entity.properties) return 0;
  auto bytes = entity.properties->heap_bytes();
  for (const auto& p : *entity.properties) bytes += p.content.weight() - sizeof(value);
  if (kind == entity_kind::node && !entity.labels.empty()) bytes += 8 + entity.labels.size_bytes();
  return bytes;
}

std::uint64_t place_for(entity_id id) {
  if (id < 0 || id >= adjacency::id_limit)
    fail(errors::too_large, "Ids are from 0 to {}, but one is {}", adjacency::id_limit - 1, id);
  return static_cast<std::uint64_t>(id);
}

/// In three passes, because each needs what the one before has fetched.
template <class Slots>
void prefetch_properties(const Slots& slots, std::span<const entity_id> ids) {
  constexpr std::size_t properties_max = 8;
  std::array<std::span<const property>, 16> lists;
  const auto count = std::min(ids.size(), lists.size());
  for (const auto id : ids.first(count)) slots.prefetch(static_cast<std::uint64_t>(id));
  for (std::size_t i = 0; i < count; ++i) {
    const auto* slot = slots.find(static_cast<std::uint64_t>(ids[i]));
    if (!slot) continue;
    const auto& properties = slot->record.properties;
    lists.at(i) = {properties.begin(), std::min(properties.size(), properties_max)};
    for (const auto& p : lists.at(i)) prefetch_line(&p.content);
  }
  for (const auto list : lists)
    for (const auto& p : list)
      if (p.content.is(value_type::string)) prefetch_line(&p.content.as_string());
}

/// -1 is what the protocols show for an id that is unknown.
constexpr entity_id first_virtual_id = -2;

template <class Record>
entity_id append_virtual(std::vector<std::unique_ptr<Record>>& records, Record record) {
  budget::charge(2 * sizeof(Record) + record.properties.heap_bytes());
  std::ranges::sort(record.properties, {}, &property::key);
  records.push_back(std::make_unique<Record>(std::move(record)));
  return first_virtual_id + 1 - std::ssize(records);
}

template <class Record>
const Record* find_virtual(const std::vector<std::unique_ptr<Record>>& records, entity_id id) {
  if (id > first_virtual_id || id <= first_virtual_id - std::ssize(records)) return nullptr;
  return records[static_cast<std::size_t>(first_virtual_id - id)].get();
}

bool are_same(const entity_view& a, const entity_view& b) {
  if (!a.properties || !b.properties) return a.properties == b.properties;
  const auto is_same = [](const property& x, const property& y) {
    return x.key == y.key && x.content.is_same(y.content);
  };
  return std::ranges::equal(a.labels, b.labels) && std::ranges::equal(*a.properties, *b.properties, is_same);
}

std::size_t number_of(entity_kind kind) { return static_cast<std::size_t>(kind); }

}  // namespace

struct memory_graph::contents {
  const stored_index& index_named(std::string_view name) const;
  /// Brings counts and indexes from one state of an entity to the next.
  void derive(entity_kind kind, entity_id id, const entity_view& before, const entity_view& after);
  void count_label(entity_kind kind, entity_id id, token label, int change);
  void reindex(stored_index& index, entity_id id, const entity_view& before, const entity_view& after);

  /// What a savepoint does not take back.
  struct {
    persistent_map<std::string, token> tokens;
    persistent_map<token, std::string> names;
    std::size_t name_bytes = 0;
    std::array<entity_id, 2> next_ids{};
  } issued;
  /// The next ids, for all versions.
  std::shared_ptr<std::array<std::atomic<entity_id>, 2>> id_source =
      std::make_shared<std::array<std::atomic<entity_id>, 2>>();
  const text_analyzers* analyzers = nullptr;
  persistent_array<node_slot, 512> nodes;
  persistent_array<relationship_slot, 1024> relationships;
  adjacency outgoing, incoming;
  /// Nodes, then relationships.
  std::array<persistent_map<token, id_bitmap>, 2> by_label;
  std::array<std::int64_t, 2> counts{};
  std::vector<stored_index> indexes;
  std::size_t record_bytes = 0;
  std::size_t index_bytes = 0;
};

const stored_index& memory_graph::contents::index_named(std::string_view name) const {
  for (const auto& index : indexes)
    if (index.definition->name == name) return index;
  fail(errors::schema_not_found, "Index `{}` does not exist", name);
}

void memory_graph::contents::count_label(entity_kind kind, entity_id id, token label, int change) {
  by_label.at(number_of(kind)).update(label, [&](id_bitmap& ids) {
    record_bytes -= ids.heap_bytes();
    ids.set(id, change > 0);
    record_bytes += ids.heap_bytes();
  });
}

void memory_graph::contents::reindex(stored_index& index, entity_id id, const entity_view& before,
                                     const entity_view& after) {
  const auto& definition = *index.definition;
  const auto bytes_before = index.heap_bytes();
  if (is_ordered(definition.kind)) {
    index.keys.update(id, index_key(definition, before), index_key(definition, after));
  } else if (definition.kind == index_kind::fulltext) {
    index.postings.update(definition, *analyzers, id, before, after);
  }
  index_bytes += index.heap_bytes() - bytes_before;
}

void memory_graph::contents::derive(entity_kind kind, entity_id id, const entity_view& before,
                                    const entity_view& after) {
  budget::spend(1 + indexes.size());
  if (!std::ranges::equal(before.labels, after.labels)) {
    budget::spend(before.labels.size() + after.labels.size());
    for (const auto label : before.labels) count_label(kind, id, label, -1);
    for (const auto label : after.labels) count_label(kind, id, label, 1);
  }
  for (auto& index : indexes)
    if (index.definition->entities == kind) reindex(index, id, before, after);
  counts.at(number_of(kind)) += (after.properties ? 1 : 0) - (before.properties ? 1 : 0);
  record_bytes += bytes_beyond_record(kind, after) - bytes_beyond_record(kind, before);
  auto& next = issued.next_ids.at(number_of(kind));
  next = std::max(next, id + 1);
}

memory_graph::memory_graph(const text_analyzers* analyzers) : contents_(std::make_unique<contents>()) {
  contents_->analyzers = analyzers;
}

memory_graph::memory_graph(const memory_graph& other) : contents_(std::make_unique<contents>(*other.contents_)) {}

memory_graph::~memory_graph() = default;

std::unique_ptr<memory_graph> memory_graph::fork(const std::shared_ptr<const memory_graph>& original) {
  return std::unique_ptr<memory_graph>(new memory_graph(*original));
}

std::shared_ptr<const memory_graph> memory_graph::checkpoint() {
  return std::shared_ptr<const memory_graph>(new memory_graph(*this));
}

std::function<void()> memory_graph::savepoint() {
  return [this, saved = *contents_] {
    auto restored = std::make_unique<contents>(saved);
    restored->issued = contents_->issued;
    contents_ = std::move(restored);
  };
}

void memory_graph::become(const memory_graph& other) { contents_ = std::make_unique<contents>(*other.contents_); }

bool memory_graph::is_related_to(const memory_graph& other) const {
  return contents_->id_source == other.contents_->id_source;
}

bool memory_graph::scan_differences(const memory_graph& other, function_ref<bool(entity_kind, entity_id)> visit) const {
  const auto of_kind = [&](entity_kind kind) {
    return [&, kind](std::uint64_t number) {
      const auto id = static_cast<entity_id>(number);
      budget::spend();
      return are_same(view(kind, id), other.view(kind, id)) || visit(kind, id);
    };
  };
  return contents_->nodes.scan_unshared(other.contents_->nodes, of_kind(entity_kind::node)) &&
         contents_->relationships.scan_unshared(other.contents_->relationships, of_kind(entity_kind::relationship));
}

void memory_graph::reserve_ids(entity_kind kind, entity_id next) {
  auto& present = contents_->issued.next_ids.at(number_of(kind));
  present = std::max(present, next);
}

std::size_t memory_graph::memory_bytes() const {
  const auto& c = *contents_;
  return sizeof(c) + c.issued.name_bytes + c.nodes.heap_bytes() + c.relationships.heap_bytes() +
         c.outgoing.heap_bytes() + c.incoming.heap_bytes() + c.record_bytes + c.index_bytes;
}

std::size_t memory_graph::index_bytes() const { return contents_->index_bytes; }

token memory_graph::find_token(std::string_view name) const {
  const auto* found = contents_->issued.tokens.find(name);
  return found ? *found : no_token;
}

const std::string& memory_graph::token_name(token t) const { return *contents_->issued.names.find(t); }

token memory_graph::token_count() const { return static_cast<token>(contents_->issued.names.size()); }

token memory_graph::intern(std::string_view name) {
  constexpr std::size_t bytes_in_pages = 96;
  auto& issued = contents_->issued;
  if (const auto* found = issued.tokens.find(name)) return *found;
  const auto t = token_count();
  issued.tokens.put(std::string(name), t);
  issued.names.put(t, std::string(name));
  issued.name_bytes += bytes_in_pages + 2 * name.size();
  return t;
}

const node_record* memory_graph::node(entity_id id) const {
  const auto* found = contents_->nodes.find(static_cast<std::uint64_t>(id));
  return found ? &found->record : find_virtual(virtual_nodes_, id);
}

const relationship_record* memory_graph::relationship(entity_id id) const {
  const auto* found = contents_->relationships.find(static_cast<std::uint64_t>(id));
  return found ? &found->record : find_virtual(virtual_relationships_, id);
}

entity_id memory_graph::add_virtual(node_record record) { return append_virtual(virtual_nodes_, std::move(record)); }

entity_id memory_graph::add_virtual(relationship_record record) {
  return append_virtual(virtual_relationships_, std::move(record));
}

bool memory_graph::has_node(entity_id id) const { return node(id) != nullptr; }

bool memory_graph::has_label(entity_id node, token label) const {
  if (const auto* shown = find_virtual(virtual_nodes_, node)) return std::ranges::count(shown->labels, label) != 0;
  const auto* ids = contents_->by_label[0].find(label);
  return ids && ids->contains(node);
}

bool memory_graph::scan(entity_kind kind, id_visitor visit) const {
  const auto visit_slot = [&](std::uint64_t id, const auto&) {
    budget::spend();
    return visit(static_cast<entity_id>(id));
  };
  return kind == entity_kind::node ? contents_->nodes.scan(visit_slot) : contents_->relationships.scan(visit_slot);
}

bool memory_graph::scan_relationships(std::span<const token> types, function_ref<bool(entity_id, token)> visit) const {
  // The records of common types are read in the order in which they lie.
  constexpr std::int64_t common_share = 4;
  std::int64_t wanted = 0;
  budget::spend(types.size());
  for (const auto type : types) wanted += count(entity_kind::relationship, type);
  if (types.empty() || common_share * wanted > count(entity_kind::relationship)) {
    return contents_->relationships.scan([&](std::uint64_t id, const relationship_slot& slot) {
      budget::spend(1 + types.size() / 16);
      const auto type = slot.record.type;
      return (!types.empty() && std::ranges::count(types, type) == 0) || visit(static_cast<entity_id>(id), type);
    });
  }
  return std::ranges::all_of(types, [&](token type) {
    const auto* ids = contents_->by_label[1].find(type);
    return !ids || ids->scan([&](entity_id id) {
      budget::spend();
      return visit(id, type);
    });
  });
}

bool memory_graph::scan_label(token label, id_visitor visit) const {
  const auto* ids = contents_->by_label[0].find(label);
  return !ids || ids->scan([&](entity_id id) {
    budget::spend();
    return visit(id);
  });
}

bool memory_graph::expand(entity_id node, direction way, std::span<const token> types,
                          function_ref<bool(const edge&)> visit) const {
  return (way == direction::incoming || contents_->outgoing.visit(node, types, false, visit)) &&
         (way == direction::outgoing || contents_->incoming.visit(node, types, way == direction::both, visit));
}

std::int64_t memory_graph::degree(entity_id node, direction way, std::span<const token> types) const {
  return (way == direction::incoming ? 0 : contents_->outgoing.count(node, types, false)) +
         (way == direction::outgoing ? 0 : contents_->incoming.count(node, types, way == direction::both));
}

std::int64_t memory_graph::estimated_degree(entity_id node, direction way, std::span<const token> types) const {
  return (way == direction::incoming ? 0 : contents_->outgoing.estimate(node, types)) +
         (way == direction::outgoing ? 0 : contents_->incoming.estimate(node, types));
}

void memory_graph::prefetch(entity_kind kind, std::span<const entity_id> ids, entity_parts wanted) const {
  if (kind == entity_kind::relationship) return prefetch_properties(contents_->relationships, ids);
  if ((wanted & parts::properties) != 0) prefetch_properties(contents_->nodes, ids);
  if ((wanted & parts::outgoing) != 0) contents_->outgoing.prefetch(ids);
  if ((wanted & parts::incoming) != 0) contents_->incoming.prefetch(ids);
}

std::vector<const index_definition*> memory_graph::indexes() const {
  std::vector<const index_definition*> definitions;
  definitions.reserve(contents_->indexes.size());
  for (const auto& index : contents_->indexes) definitions.push_back(index.definition.get());
  return definitions;
}

bool memory_graph::scan_index(std::string_view name, const index_range& range, id_visitor visit) const {
  return contents_->index_named(name).keys.scan(range, visit);
}

const text_index& memory_graph::postings(std::string_view name) const { return contents_->index_named(name).postings; }

const text_analyzers* memory_graph::analyzers() const { return contents_->analyzers; }

std::int64_t memory_graph::count(entity_kind kind) const { return contents_->counts.at(number_of(kind)); }

std::int64_t memory_graph::count(entity_kind kind, token label) const {
  const auto* ids = contents_->by_label.at(number_of(kind)).find(label);
  return ids ? ids->size() : 0;
}

bool memory_graph::has_duplicates(std::string_view index) const {
  const auto counts = statistics(index);
  return counts.entries != counts.distinct_keys;
}

index_statistics memory_graph::statistics(std::string_view index) const {
  return contents_->index_named(index).keys.statistics();
}

entity_id memory_graph::next_id(entity_kind kind) const { return contents_->issued.next_ids.at(number_of(kind)); }

entity_id memory_graph::take_id(entity_kind kind) {
  auto& next = contents_->id_source->at(number_of(kind));
  auto seen = next.load(std::memory_order_relaxed);
  for (;;)
    if (const auto id = std::max(seen, next_id(kind)); next.compare_exchange_weak(seen, id + 1)) return id;
}

void memory_graph::return_ids(entity_kind kind, entity_id first, entity_id end) noexcept {
  auto& [nodes, relationships] = *contents_->id_source;
  (kind == entity_kind::node ? nodes : relationships).compare_exchange_strong(end, first);
}

void memory_graph::put(entity_id id, node_record record) {
  const auto place = place_for(id);
  record.properties.shrink_to_fit();
  contents_->derive(entity_kind::node, id, view(entity_kind::node, id), {record.labels, &record.properties});
  contents_->nodes.update(place, [&](node_slot& slot) { slot = {std::move(record), true}; });
}

void memory_graph::put(entity_id id, relationship_record record) {
  const auto place = place_for(id);
  place_for(record.start);
  place_for(record.end);
  if (record.type == no_token) fail(errors::no_single_type, "Relationship {} has no type", id);
  record.properties.shrink_to_fit();
  const auto before = view(entity_kind::relationship, id);
  contents_->derive(entity_kind::relationship, id, before, {{&record.type, 1}, &record.properties});
  if (!before.properties) {
    contents_->outgoing.add(record.start, {id, record.type, record.end});
    contents_->incoming.add(record.end, {id, record.type, record.start});
  }
  contents_->relationships.update(place, [&](relationship_slot& slot) { slot.record = std::move(record); });
}

void memory_graph::erase(entity_kind kind, entity_id id) {
  const auto before = view(kind, id);
  if (!before.properties) return;
  contents_->derive(kind, id, before, {});
  if (kind == entity_kind::node) return contents_->nodes.update(place_for(id), [](node_slot& slot) { slot = {}; });
  const auto& record = *relationship(id);
  contents_->outgoing.remove(record.start, {id, record.type, record.end});
  contents_->incoming.remove(record.end, {id, record.type, record.start});
  contents_->relationships.update(place_for(id), [](relationship_slot& slot) { slot = {}; });
}

void memory_graph::add_index(index_definition definition) {
  const auto fields = definition.kind == index_kind::fulltext ? definition.properties.size() : 0;
  stored_index index{std::make_shared<const index_definition>(std::move(definition)), {}, text_index(fields)};
  const auto& added = *index.definition;
  if (is_ordered(added.kind) || added.kind == index_kind::fulltext) {
    scan_indexed(added, [&](entity_id id) {
      contents_->reindex(index, id, {}, view(added.entities, id));
      return true;
    });
  }
  contents_->indexes.push_back(std::move(index));
}

void memory_graph::drop_index(std::string_view name) {
  auto& indexes = contents_->indexes;
  const auto& dropped = contents_->index_named(name);
  contents_->index_bytes -= dropped.heap_bytes();
  indexes.erase(indexes.begin() + (&dropped - indexes.data()));
}

}  // namespace waggle::graph_query
