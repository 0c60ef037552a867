#pragma once
// Reads a filter's JSON into its tree: one reader per filter, used once. Every member is known or refused by name.
#include <cstddef>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/limits.hpp"
#include "base/names.hpp"
#include "storage/payload/filter_context.hpp"
#include "storage/payload/filter_tree.hpp"

namespace waggle {

namespace limits {
inline constexpr std::size_t filter_depth_max = 32;
inline constexpr std::size_t filter_words_max = 1024;            ///< words of one text condition
inline constexpr std::size_t filter_polygon_points_max = 65536;  ///< of all polygons of one filter
inline constexpr std::size_t filter_values_max = 131072;         ///< in all lists of one filter: any, except, has_id
inline constexpr std::size_t filter_text_bytes_max = 256 << 10;  ///< of all its keys and texts that are split into words
}  // namespace limits

class filter_reader {
 public:
  explicit filter_reader(const filter_context& context) : context_(context) {}
  result<filter_clauses> read(const json_value& json) { return read_clauses(json, 1); }
  /// After `read`: collection notes with the indexes that the filter depends on, or "" if it means the same in the native dialect.
  std::string dialect_notes() const;

 private:
  /// Where in the filter the reader is, for error messages: "filter.must[3].range". Leaves the name when destroyed.
  class place {
   public:
    place(filter_reader& reader, std::string_view name) : at_(reader.at_), size_(at_.size()) {
      at_.append(".").append(name);
    }
    place(filter_reader& reader, std::size_t index) : at_(reader.at_), size_(at_.size()) {
      at_.append("[").append(std::to_string(index)).append("]");
    }
    ~place() { at_.resize(size_); }
    place(const place&) = delete;
    place& operator=(const place&) = delete;

   private:
    std::string& at_;
    std::size_t size_;
  };

  failure refuse(std::string_view reason) const { return failure::validation(at_, reason); }
  failure refuse(std::string_view member, std::string_view reason) const;
  static failure too_much(std::size_t max, std::string_view of_what);
  /// Count what takes time to read, before it is read.
  result<void> count_values(const json_value& list);
  result<void> count_text(std::string_view text);
  /// An object whose members are all among `names`, none twice.
  result<void> expect_members(const json_value& json, std::initializer_list<std::string_view> names) const;

  // Clauses and conditions: filter_reader.cpp
  result<filter_clauses> read_clauses(const json_value& json, std::size_t depth);
  result<void> read_list(const json_value& json, std::size_t depth, std::vector<filter_condition>& out);
  result<void> read_min_should(const json_value& json, std::size_t depth, filter_clauses& out);
  result<filter_condition> read_condition(const json_value& json, std::size_t depth);
  result<filter_condition> read_test(std::string_view name, const json_value& json, std::size_t depth);
  result<void> check_tag(const json_value& tag, std::string_view test) const;
  result<filter_condition> read_keyed(std::string_view name, const json_value& test, const json_value& key);
  result<filter_condition> read_nested(const json_value& json, std::size_t depth);
  result<filter_condition> read_group(const json_value& json, const json_value& key, std::size_t depth);
  result<filter_condition> read_emptiness(std::string_view name, const json_value& test, const json_value& key);
  result<filter_condition> read_ids(const json_value& json);
  result<filter_condition> read_slice(const json_value& json) const;
  result<payload_path> read_key(const json_value& key);

  // Predicates: predicate_reader.cpp
  result<predicate> read_predicate(std::string_view name, const json_value& json, const payload_path& path);
  result<predicate> read_match(const json_value& json, const payload_path& path);
  result<predicate> read_match_value(const json_value& json);
  result<value_set> read_set(const json_value& json, bool list);
  result<predicate> read_words(const json_value& json, has_words::mode how, const tokenizer& tokens);
  result<predicate> read_range(const json_value& json) const;
  result<bounds<std::uint64_t>> read_count(const json_value& json) const;
  result<predicate> read_box(const json_value& json);
  result<predicate> read_circle(const json_value& json);
  result<predicate> read_polygon(const json_value& json);
  result<geo_polygon::ring> read_ring(const json_value& json);
  result<geo_point> read_point(const json_value& json) const;

  // Conditions that depend on the dialect: qdrant_dialect.cpp
  const filter_context::field* index_of(const payload_path& path) const;
  void use_dialect(const filter_context::field* index);
  result<predicate> read_text(const json_value& json, has_words::mode how, const payload_path& path);
  result<predicate> read_substrings(const json_value& json, has_words::mode how);
  /// Nothing unless the key has a uuid index and all values are UUIDs.
  std::optional<has_words> read_uuids(const json_value& json, has_words::mode how, const payload_path& path);
  void canonicalize_ids(id_condition& condition);
  /// `beside_key` is the boolean of {key, is_null: boolean}, and nothing for {is_null: {key}}.
  filter_condition make_emptiness(std::string_view name, payload_path path, std::optional<bool> beside_key);

  const filter_context& context_;
  std::vector<payload_path::step> nested_in_;  ///< the paths of the enclosing `nested` conditions, joined
  std::vector<const filter_context::field*> used_indexes_;
  bool uses_dialect_ = false;
  std::string at_ = "filter";
  std::size_t conditions_ = 0;
  std::size_t polygon_points_ = 0;
  std::size_t values_ = 0;
  std::size_t text_bytes_ = 0;
};

}  // namespace waggle
