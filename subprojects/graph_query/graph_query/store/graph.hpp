#pragma once
// The graph that a statement reads and changes: one tenant's, as one transaction sees it. It knows records, adjacency
// and indexes, but no rules of the language. One thread at a time.
#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/function_ref.hpp"
#include "graph_query/store/property_list.hpp"
#include "graph_query/values/value.hpp"

namespace waggle::graph_query {

class text_analyzers;
class text_index;

struct node_record {
  std::vector<token> labels;
  property_list properties;
};

struct relationship_record {
  token type = no_token;
  entity_id start = 0;
  entity_id end = 0;
  property_list properties;
};

enum class entity_kind : std::uint8_t { node, relationship };

/// What nodes and relationships have in common. A relationship's type is its only label.
struct entity_view {
  std::span<const token> labels;
  /// Null if there is no such entity.
  const property_list* properties = nullptr;
};

enum class direction : std::uint8_t { outgoing, incoming, both };

inline direction opposite(direction way) {
  if (way == direction::both) return way;
  return way == direction::outgoing ? direction::incoming : direction::outgoing;
}

/// A set of what can be read of an entity.
using entity_parts = std::uint8_t;
namespace parts {
inline constexpr entity_parts properties = 1;
inline constexpr entity_parts outgoing = 2;
inline constexpr entity_parts incoming = 4;
}  // namespace parts

/// A relationship, seen from one of its nodes.
struct edge {
  entity_id relationship;
  token type;
  entity_id neighbour;
};

enum class index_kind : std::uint8_t { range, vector, fulltext, text, point, lookup };

/// TEXT and POINT indexes are kept as range indexes. A LOOKUP index has no entries: labels and types are always
/// indexed.
inline bool is_ordered(index_kind kind) {
  return kind == index_kind::range || kind == index_kind::text || kind == index_kind::point;
}

enum class vector_similarity : std::uint8_t { cosine, euclidean };

/// A range index orders the entities that have the label and all the properties. On nodes, `no_token` as its label
/// stands for all nodes. A full-text index covers those that have any of its labels and any of its properties.
struct index_definition {
  std::string name;
  entity_kind entities = entity_kind::node;
  token label = no_token;
  std::vector<token> properties;
  /// It belongs to the uniqueness constraint of the same name.
  bool unique = false;
  index_kind kind = index_kind::range;
  /// Of a full-text index, beyond `label`.
  std::vector<token> more_labels = {};
  /// Of a vector index. With 0 it covers vectors of any length.
  std::uint32_t dimensions = 0;
  vector_similarity similarity = vector_similarity::cosine;
  /// Of a full-text index.
  std::string analyzer = {};
  /// Of a vector index. 0 leaves them to the node.
  std::uint32_t hnsw_m = 0, hnsw_ef_construction = 0;

  bool operator==(const index_definition&) const = default;
};

/// Whether the entity exists and has a label of the index.
bool has_indexed_label(const index_definition& index, const entity_view& entity);
/// The entity's key in a range index: the value, or a list of them. Null if the index does not cover the entity.
value index_key(const index_definition& index, const entity_view& entity);
/// False if the vector index does not cover the entity: it lacks the label, or its property is not a list of that many
/// numbers that are finite as floats, or is zero under cosine similarity.
bool indexed_vector(const index_definition& index, const entity_view& entity, std::vector<double>& out);

/// The keys of an ordered index between two inclusive bounds, in the order of ORDER BY. A null bound stands for the
/// first or last value of the other's type, and two for everything.
struct index_range {
  value low, high;
  /// For an index of several properties: the values of the first ones. The bounds are then those of the next.
  std::optional<value_list> prefix = {};
  bool descending = false;

  /// Equivalent if the key is within.
  std::weak_ordering place_of(const value& key) const;
};

struct index_statistics {
  std::int64_t entries = 0;
  std::int64_t distinct_keys = 0;
};

/// A visitor returns false to stop, and then so does the scan. It must not change the graph. Pointers, views and
/// references are valid until the next change.
class graph {
 public:
  using id_visitor = function_ref<bool(entity_id)>;

  virtual ~graph() = default;

  /// `no_token` for a name that was never used.
  virtual token find_token(std::string_view name) const = 0;
  virtual const std::string& token_name(token t) const = 0;
  /// Tokens are numbered from 0.
  virtual token token_count() const = 0;

  virtual const node_record* node(entity_id id) const = 0;
  virtual const relationship_record* relationship(entity_id id) const = 0;
  entity_view view(entity_kind kind, entity_id id) const;
  virtual bool has_node(entity_id id) const = 0;
  /// False if there is no such node.
  virtual bool has_label(entity_id node, token label) const = 0;

  virtual bool scan(entity_kind kind, id_visitor visit) const = 0;
  /// Those of these distinct types, or of all if there are none.
  virtual bool scan_relationships(std::span<const token> types, function_ref<bool(entity_id, token)> visit) const = 0;
  virtual bool scan_label(token label, id_visitor visit) const = 0;
  /// The node's relationships of these distinct types, or of all if there are none. A loop is visited once.
  virtual bool expand(entity_id node, direction way, std::span<const token> types,
                      function_ref<bool(const edge&)> visit) const = 0;
  /// What `expand` finds of the neighbour `to`. It looks at the side that has fewer relationships.
  virtual bool expand_between(entity_id from, entity_id to, direction way, std::span<const token> types,
                              function_ref<bool(const edge&)> visit) const;
  /// How many `expand` would visit, without visiting many.
  virtual std::int64_t degree(entity_id node, direction way, std::span<const token> types) const = 0;
  /// About that. It may choose between ways to a result, and so no transaction depends on it.
  virtual std::int64_t estimated_degree(entity_id node, direction way, std::span<const token> types) const = 0;
  /// A hint that these will be read soon.
  virtual void prefetch(entity_kind kind, std::span<const entity_id> ids, entity_parts wanted) const = 0;

  virtual std::vector<const index_definition*> indexes() const = 0;
  const index_definition* find_index(std::string_view name) const;
  /// In the order of the keys.
  virtual bool scan_index(std::string_view name, const index_range& range, id_visitor visit) const = 0;
  bool seek_key(std::string_view name, const value& key, id_visitor visit) const {
    return scan_index(name, {key, key}, visit);
  }
  /// Whether two entities have one key.
  virtual bool has_duplicates(std::string_view index) const = 0;
  /// The entities that the index could cover by their labels, and maybe others.
  bool scan_indexed(const index_definition& index, id_visitor visit) const;
  /// Of a full-text index.
  virtual const text_index& postings(std::string_view name) const = 0;
  /// Null if the graph can have no full-text index.
  virtual const text_analyzers* analyzers() const = 0;

  virtual std::int64_t count(entity_kind kind) const = 0;
  virtual std::int64_t count(entity_kind kind, token label) const = 0;
  /// Of a range index.
  virtual index_statistics statistics(std::string_view index) const = 0;
  /// An estimate of the memory of all indexes.
  virtual std::size_t index_bytes() const = 0;

  /// For a result that depends on all that a vector index covers, or on which indexes exist.
  virtual void depend_on_index(std::string_view /*name*/) const {}
  virtual void depend_on_schema() const {}

  /// An entity that a procedure shows. Its id is negative. It is not scanned, cannot be changed, and is in no fork.
  virtual entity_id add_virtual(node_record record) = 0;
  virtual entity_id add_virtual(relationship_record record) = 0;

  virtual token intern(std::string_view name) = 0;
  /// Greater than every id of that kind that was ever put.
  virtual entity_id next_id(entity_kind kind) const = 0;
  /// For a new entity. No other version of the graph gets the same id.
  virtual entity_id take_id(entity_kind kind) = 0;
  /// The ids from `first` up to `end` were taken for a graph that is discarded. They are used again if none was taken
  /// since.
  virtual void return_ids(entity_kind kind, entity_id first, entity_id end) noexcept = 0;
  virtual void put(entity_id id, node_record record) = 0;
  /// The type and the nodes of an existing relationship do not change.
  virtual void put(entity_id id, relationship_record record) = 0;
  /// Erasing a node leaves its relationships.
  virtual void erase(entity_kind kind, entity_id id) = 0;
  virtual void add_index(index_definition definition) = 0;
  virtual void drop_index(std::string_view name) = 0;
  /// Returns what takes the graph back to its present state, also from an exception. Tokens and ids stay given out.
  virtual std::function<void()> savepoint() = 0;
};

}  // namespace waggle::graph_query
