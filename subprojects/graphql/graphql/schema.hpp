#pragma once
// The types that operations are checked against and answered with, read from their own language. Immutable once it is
// bound; any thread.
#include <string_view>
#include <unordered_map>

#include "graphql/parser.hpp"

namespace waggle::graphql {

class schema {
 public:
  schema(schema&&) = default;
  /// Types `Query` and `Mutation` with what belongs to them; introspection and the built-in types are added. A type that is
  /// named and not there is a fault.
  static boost::system::result<schema, fault> read(std::string_view text);

  const type_definition* find(std::string_view name) const;
  /// What a list holds in the end; of types that this schema names.
  const type_definition& named(const type_ref& type) const { return *find(type.innermost()); }
  const directive_definition* directive(std::string_view name) const;
  /// Where an operation of this kind begins; null when there are none.
  const type_definition* root(std::string_view operation_kind) const;
  /// With `__typename`, and on the root of queries `__schema` and `__type`.
  const field_definition* field(const type_definition& of, std::string_view name) const;
  const document& definitions() const { return definitions_; }

 private:
  explicit schema(document definitions);
  document definitions_;
  std::unordered_map<std::string_view, std::size_t> by_name_;
};

/// The part of introspection's types that stands for fields which other types have unasked.
inline constexpr std::string_view meta_type = "__Meta";
/// What these two begin shows types, not data.
inline bool is_introspection(std::string_view root_field) { return root_field == "__schema" || root_field == "__type"; }

}  // namespace waggle::graphql
