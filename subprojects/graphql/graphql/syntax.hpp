#pragma once
// A GraphQL document as a tree: operations and fragments of a client, or the types of a schema (GraphQL specification,
// October 2021). Plain values; any thread. Places are byte offsets into the document.
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace waggle::graphql {

using offset = std::uint32_t;

struct value {
  enum class kind : std::uint8_t { null, variable, integer, real, text, boolean, name, list, object };
  kind is = kind::null;
  std::string text;                ///< digits, decoded string, or the name of a variable, an enum value, a boolean
  std::vector<std::string> names;  ///< of an object's members
  std::vector<value> items;        ///< of a list; of an object, one for each name
  offset at = 0;
  friend bool operator==(const value& a, const value& b) {
    return a.is == b.is && a.text == b.text && a.names == b.names && a.items == b.items;
  }
};

struct argument {
  std::string name;
  value given;
  offset at = 0;
};
struct directive {
  std::string name;
  std::vector<argument> arguments;
  offset at = 0;
};

/// `[Float!]!`: required, with an item that is required and named Float.
struct type_ref {
  std::string name;            ///< "" of a list
  std::vector<type_ref> item;  ///< one, if this is a list
  bool required = false;
  bool is_list() const { return !item.empty(); }
  const std::string& innermost() const { return is_list() ? item.front().innermost() : name; }
};
std::string to_string(const type_ref& type);

struct selection {
  enum class kind : std::uint8_t { field, spread, inline_fragment };
  kind is = kind::field;
  std::string name;   ///< of the field or fragment
  std::string alias;  ///< "" = none
  std::string on;     ///< type condition of an inline fragment, "" = none
  std::vector<argument> arguments;
  std::vector<directive> directives;
  std::vector<selection> selections;
  offset at = 0;
  const std::string& response_name() const { return alias.empty() ? name : alias; }
};

struct variable_definition {
  std::string name;
  type_ref type;
  std::optional<value> otherwise;
  std::vector<directive> directives;
  offset at = 0;
};
struct operation {
  std::string kind = "query";  ///< query, mutation or subscription
  std::string name;
  std::vector<variable_definition> variables;
  std::vector<directive> directives;
  std::vector<selection> selections;
  offset at = 0;
};
struct fragment {
  std::string name, on;
  std::vector<directive> directives;
  std::vector<selection> selections;
  offset at = 0;
};

/// An argument, or a member of an input type.
struct input_definition {
  std::string name, description;
  type_ref type;
  std::optional<value> otherwise;
};
struct field_definition {
  std::string name, description;
  std::vector<input_definition> arguments;
  type_ref type;
  const input_definition* argument(std::string_view wanted) const;
};
struct enum_value {
  std::string name, description;
};
struct type_definition {
  enum class kind : std::uint8_t { scalar, enumeration, object, input };
  kind is = kind::scalar;
  std::string name, description;
  std::vector<field_definition> fields;
  std::vector<input_definition> members;  ///< of an input type
  std::vector<enum_value> values;
  offset at = 0;
  bool is_leaf() const { return is == kind::scalar || is == kind::enumeration; }
  const field_definition* field(std::string_view wanted) const;
  const input_definition* member(std::string_view wanted) const;
};
struct directive_definition {
  std::string name, description;
  std::vector<input_definition> arguments;
  std::vector<std::string> locations;
  const input_definition* argument(std::string_view wanted) const;
};

struct document {
  std::vector<operation> operations;
  std::vector<fragment> fragments;
  std::vector<type_definition> types;
  std::vector<directive_definition> directives;
  const fragment* find_fragment(std::string_view name) const;
};

}  // namespace waggle::graphql
