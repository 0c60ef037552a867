#pragma once
// Builds a filter from typed values and other filters. It means what the same JSON would, and has the same limits.
//
//   filter_builder(context).match("kind", "bee").must_not().has_id({"7"}).must().add(users_filter).build()
//
// The first error is kept, and `build` returns it. Used once, by one thread.
#include <array>
#include <span>

#include "storage/payload/filter_binder.hpp"

namespace waggle {

class filter_builder {
 public:
  /// `context` outlives the builder.
  explicit filter_builder(const filter_context& context) : binder_(context), open_(1) {}
  explicit filter_builder(filter_context&&) = delete;

  // The clause that takes the next conditions. Each group starts with `must`.
  filter_builder& must() { return into(0); }
  filter_builder& should() { return into(1); }
  filter_builder& must_not() { return into(2); }
  filter_builder& min_should(std::uint64_t count);

  filter_builder& match(std::string_view key, const match_value& value);
  filter_builder& match_any(std::string_view key, std::span<const match_value> values);
  filter_builder& match_except(std::string_view key, std::span<const match_value> values);
  /// `how` is every, any or phrase.
  filter_builder& match_text(std::string_view key, std::string_view text, has_words::mode how);
  filter_builder& range(std::string_view key, const bounds<double>& within);
  filter_builder& is_empty(std::string_view key) { return emptiness("is_empty", key); }
  filter_builder& is_null(std::string_view key) { return emptiness("is_null", key); }
  /// Integer ids are decimal.
  filter_builder& has_id(std::vector<std::string> ids);
  filter_builder& has_vector(std::string_view name);
  /// Any one condition that a client has sent as JSON.
  filter_builder& condition(const json_value& json);
  /// Shares the tree of a filter of the same collection and dialect.
  filter_builder& add(const filter& part);

  filter_builder& begin_group();
  filter_builder& end();

  result<filter> build();

 private:
  struct group {
    filter_clauses clauses;
    std::array<std::string, 4> json;  ///< of each clause's conditions
    std::size_t clause = 0;
  };

  filter_builder& into(std::size_t clause);
  filter_builder& match_set(std::string_view key, std::string_view member, std::span<const match_value> values);
  filter_builder& emptiness(std::string_view name, std::string_view key);
  filter_builder& append(filter_condition one, std::string_view json);
  filter_builder& refuse(std::string_view member, std::string_view reason);
  bool is_text(std::string_view member, std::string_view text);
  /// Also counts the condition.
  std::optional<payload_path> path_of(std::string_view key);
  /// Returns its JSON.
  static std::string close(group& done);
  /// Keeps the first error. False from then on.
  template <class T>
  bool passes(const result<T>& outcome) {
    if (!outcome && !error_) error_ = outcome.error();
    return !error_;
  }

  filter_binder binder_;
  std::vector<group> open_;  ///< the outermost first
  std::optional<failure> error_;
};

}  // namespace waggle
