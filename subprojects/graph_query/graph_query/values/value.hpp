#pragma once
// A Cypher value in 16 bytes. Larger contents are immutable and shared, so copies are cheap and may cross threads.
// Making one charges the thread's budget.
#include <atomic>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "graph_query/temporal/types.hpp"
#include "graph_query/values/spatial_point.hpp"
#include "graph_query/values/types.hpp"

namespace waggle::graph_query {

/// Nodes and relationships are numbered separately.
using entity_id = std::int64_t;
/// The number that a graph gives to a label, relationship type or property key.
using token = std::uint32_t;
inline constexpr token no_token = UINT32_MAX;

class embedding;
class value;
using value_list = std::vector<value>;
/// Inside a value: sorted by key, without duplicates.
using value_map = std::vector<std::pair<std::string, value>>;

class value {
 public:
  value() = default;
  value(const value& other) noexcept : type_(other.type_), token_(other.token_), data_(other.data_) {
    if (is_shared()) data_.shared->references.fetch_add(1, std::memory_order_relaxed);
  }
  value(value&& other) noexcept
      : type_(std::exchange(other.type_, value_type::null)), token_(other.token_), data_(other.data_) {}
  value& operator=(value other) noexcept {
    std::swap(type_, other.type_);
    std::swap(token_, other.token_);
    std::swap(data_, other.data_);
    return *this;
  }
  ~value() {
    if (is_shared()) release();
  }

  static value boolean(bool b) { return {value_type::boolean, b ? 1 : 0}; }
  static value integer(std::int64_t i) { return {value_type::integer, i}; }
  static value floating(double d) { return {value_type::floating, std::bit_cast<std::int64_t>(d)}; }
  static value node(entity_id id) { return {value_type::node, id}; }
  /// It carries its type, which stays readable after the relationship is deleted.
  static value relationship(entity_id id, token type) { return {value_type::relationship, id, type}; }
  static value string(std::string utf8);
  static value list(value_list items);
  /// Of equal keys, the last one counts.
  static value map(value_map entries);
  /// Nodes and relationships alternate, with a node at each end.
  static value path(value_list elements);
  static value of(temporal t);
  static value of(const duration& d);
  static value of(const spatial_point& p);
  static value of(std::shared_ptr<const embedding> e);
  static value bytes(std::string contents);

  value_type type() const { return type_; }
  bool is(value_type t) const { return type_ == t; }
  bool is_in(type_set set) const { return (set & only(type_)) != 0; }
  bool is_null() const { return type_ == value_type::null; }
  bool is_true() const { return type_ == value_type::boolean && as_boolean(); }

  // The caller has checked the type.
  bool as_boolean() const { return data_.bits != 0; }
  std::int64_t as_integer() const { return data_.bits; }
  /// Of an integer or a float.
  double as_number() const {
    return type_ == value_type::integer ? static_cast<double>(data_.bits) : std::bit_cast<double>(data_.bits);
  }
  entity_id id() const { return data_.bits; }
  token relationship_type() const { return token_; }
  /// Of a string or a byte array.
  const std::string& as_string() const { return contents<std::string>(); }
  /// Of a list or a path.
  const value_list& as_list() const { return contents<value_list>(); }
  const value_map& as_map() const { return contents<value_map>(); }
  const temporal& as_temporal() const { return contents<temporal>(); }
  const duration& as_duration() const { return contents<duration>(); }
  const spatial_point& as_point() const { return contents<spatial_point>(); }
  const embedding& as_embedding() const { return *contents<std::shared_ptr<const embedding>>(); }

  /// Whether one is a copy of the other. It takes constant time, and may be false for equal values.
  bool is_same(const value& other) const {
    return type_ == other.type_ && (is_null() || data_.bits == other.data_.bits);
  }

  /// The bytes that it would take if it shared nothing. The work of comparing or printing it is proportional.
  std::size_t weight() const { return sizeof(value) + (is_shared() ? data_.shared->weight : 0); }

 private:
  struct header {
    virtual ~header() = default;
    std::atomic<std::uint32_t> references = 1;
    std::uint32_t depth = 0;
    std::size_t charged_bytes = 0;
    std::size_t weight = 0;
  };
  template <class T>
  struct box final : header {
    explicit box(T c) : contents(std::move(c)) {}
    T contents;
  };
  struct measure;

  value(value_type t, std::int64_t bits, token relationship_type = 0)
      : type_(t), token_(relationship_type), data_{bits} {}
  template <class T>
  static value share(value_type t, T contents, const measure& m);
  static value sequence(value_type t, value_list items);
  template <class T>
  const T& contents() const {
    return static_cast<const box<T>*>(data_.shared)->contents;
  }
  bool is_shared() const { return type_ >= value_type::string; }
  void release() const noexcept;

  value_type type_ = value_type::null;
  token token_ = 0;
  union data {
    std::int64_t bits;
    header* shared;
  } data_{0};
};

/// A list's items, or else the value alone.
inline std::span<const value> items_or_itself(const value& v) {
  return v.is(value_type::list) ? std::span<const value>(v.as_list()) : std::span<const value>(&v, 1);
}

/// Null if the key is absent. `entries` are those of a value.
const value* find(const value_map& entries, std::string_view key);

}  // namespace waggle::graph_query
