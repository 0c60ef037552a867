#pragma once
// Values that a client gives: literals of the document and variables beside it, brought into the shape that their type
// asks for (specification §3, "input coercion"). Pure; any thread.
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/json.hpp"
#include "graphql/schema.hpp"

namespace waggle::graphql {

/// Texts, numbers and lists of them are kept as JSON; objects keep their members apart.
struct input {
  enum class kind : std::uint8_t { json, object, list };
  kind is = kind::json;
  std::string json;
  std::vector<std::string> names;  ///< of an object's members; those that were not given and have no default are missing
  std::vector<input> items;
  const input* member(std::string_view name) const;
  bool is_null() const { return is == kind::json && json == "null"; }
  std::size_t bytes() const;  ///< in memory, about
  void append_json(std::string& out) const;
};

using variable_values = std::map<std::string, input, std::less<>>;

/// A variable where a value of that type is expected; `has_default`: what holds it has one.
struct variable_use {
  std::string name;
  const type_ref* expected;
  bool has_default;
  offset at;
};

class input_reader {
 public:
  explicit input_reader(const schema& types) : types_(types) {}
  void limit_lists(std::size_t objects_max) { list_objects_max_ = objects_max; }
  /// Takes every variable for good, and tells of it.
  input_reader(const schema& types, std::function<void(const variable_use&)> on_variable)
      : types_(types), on_variable_(std::move(on_variable)) {}
  input_reader(const schema& types, const variable_values& variables);

  boost::system::result<input, fault> read(const value& literal, const type_ref& type, bool has_default = false) const;
  /// `what` names the place in a fault: "$input.limit".
  boost::system::result<input, fault> read(const json_value& json, const type_ref& type, const std::string& what) const;
  /// All that a field or directive asks for, by name: an object with what was given and the defaults.
  boost::system::result<input, fault> read(const std::vector<argument>& given, const std::vector<input_definition>& expected,
                                           std::string_view of, offset at) const;

 private:
  boost::system::result<input, fault> read_object(const value& literal, const type_definition& type) const;
  boost::system::result<input, fault> read_object(const json_value& json, const type_definition& type, const std::string& what) const;
  boost::system::result<input, fault> read_leaves(const json_value& list, const type_ref& type, const std::string& what) const;
  boost::system::result<void, fault> complete(input& object, const std::vector<input_definition>& expected, std::string_view of,
                                              offset at) const;
  bool is_absent(const value& literal) const;
  bool append_free(const value& literal, std::string& out) const;

  const schema& types_;
  std::function<void(const variable_use&)> on_variable_;
  /// Each use of a variable copies it: so much may be copied in all.
  bool may_copy(const input& value) const;
  const variable_values* variables_ = nullptr;
  mutable std::size_t copies_left_ = 0;
  std::size_t list_objects_max_ = SIZE_MAX;
};

/// The operation's variables, from what the client sent beside the document.
boost::system::result<variable_values, fault> read_variables(const schema& types, const operation& of, const json_value& sent, std::size_t list_objects_max);

}  // namespace waggle::graphql
