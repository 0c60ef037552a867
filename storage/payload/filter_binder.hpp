#pragma once
// Gives the conditions of one filter their meaning in a dialect and a collection (ADR 0055), and enforces the limits of
// a filter. The JSON reader and the builder share it. Used once, by one thread.
#include <optional>

#include "storage/payload/filter.hpp"
#include "storage/payload/filter_tree.hpp"

namespace waggle {

namespace limits {
inline constexpr std::size_t filter_depth_max = 32;
inline constexpr std::size_t filter_words_max = 1024;            ///< words of one text condition
inline constexpr std::size_t filter_polygon_points_max = 65536;  ///< of all polygons of one filter
inline constexpr std::size_t filter_values_max = 131072;         ///< in all lists of one filter: any, except, has_id
/// Of all its keys and texts that are split into words.
inline constexpr std::size_t filter_text_bytes_max = 256 << 10;
}  // namespace limits

struct filter_size {
  std::size_t depth = 0, conditions = 0, values = 0, text_bytes = 0, polygon_points = 0;
};

/// A whole filter.
struct bound_filter {
  filter_clauses clauses;
  filter_context context;  ///< only what the conditions depend on
  filter_size size;
  bool names_vectors = false;
  std::size_t json_at = 0;  ///< in `clauses.text`

  std::string_view json() const { return std::string_view(clauses.text).substr(json_at); }
};

class filter_binder {
 public:
  /// `context` outlives the binder.
  explicit filter_binder(const filter_context& context);
  const filter_context& context() const { return context_; }

  /// Counts what takes time to read, before it is read. Depths do not add up.
  result<void> count(const filter_size& more);

  /// Until `leave_nested`, paths start at these elements.
  void enter_nested(const payload_path& elements);
  void leave_nested() { nested_in_.pop_back(); }

  predicate match(const payload_path& path, value_set values, bool except);
  /// `field` names the text in an error.
  result<predicate> text(const payload_path& path, std::string_view text, has_words::mode how, std::string_view field);
  predicate range(const payload_path& path, const bounds<long double>& within);
  filter_condition ids(std::vector<std::string> listed);
  filter_condition has_vector(std::string_view name);
  /// `name` is is_empty or is_null. `beside_key` is the boolean of {key, is_null: boolean}; none for {is_null: {key}}.
  filter_condition emptiness(std::string_view name, payload_path path, std::optional<bool> beside_key);
  /// A whole filter as a condition of a group at `depth`.
  result<filter_condition> include(const filter& part, std::size_t depth);

  /// `json` spells the clauses.
  filter finish(filter_clauses clauses, std::string_view json);

 private:
  const payload_index_ptr& index_of(const payload_path& path) const;
  /// Notes that a condition is not the native one. `index` may be null.
  void depend_on(const payload_index_ptr& index);
  /// Whether the key is read as this type. If so, the filter depends on its index.
  bool reads_as(const payload_path& path, index_use use, index_type type);
  std::optional<has_words> match_uuids(const payload_path& path, const value_set& values, bool except);
  result<predicate> substrings(std::string_view text, has_words::mode how, std::string_view field) const;

  const filter_context& context_;
  std::vector<payload_path> nested_in_;  ///< full paths, the outermost first
  bound_filter out_;
};

/// What a match with these values asks of an index.
index_use use_of_match(const value_set& values);

}  // namespace waggle
