#include "graphql/schema.hpp"

#include <algorithm>

namespace waggle::graphql {
namespace {

/// Specification §3.5, §3.13 and §4.
constexpr std::string_view built_in = R"(
"Whole numbers of 32 bits" scalar Int
"Numbers with a fraction" scalar Float
"Text in UTF-8" scalar String
"true or false" scalar Boolean
"A text that names something" scalar ID

"Leaves the field or fragment out when the condition holds"
directive @skip("When to leave it out" if: Boolean!) on FIELD | FRAGMENT_SPREAD | INLINE_FRAGMENT
"Leaves the field or fragment out unless the condition holds"
directive @include("When to keep it" if: Boolean!) on FIELD | FRAGMENT_SPREAD | INLINE_FRAGMENT
"Marks what should not be used any more"
directive @deprecated("Why" reason: String = "No longer supported")
  on FIELD_DEFINITION | ARGUMENT_DEFINITION | INPUT_FIELD_DEFINITION | ENUM_VALUE
"Says where the behaviour of a scalar is described"
directive @specifiedBy("Where" url: String!) on SCALAR

type __Meta { __typename: String! __schema: __Schema! __type(name: String!): __Type }
"What this service answers"
type __Schema { description: String types: [__Type!]! queryType: __Type! mutationType: __Type subscriptionType: __Type
  directives: [__Directive!]! }
"A type: a named one, or a list or a non-null of another"
type __Type { kind: __TypeKind! name: String description: String specifiedByURL: String
  fields(includeDeprecated: Boolean = false): [__Field!] interfaces: [__Type!] possibleTypes: [__Type!]
  enumValues(includeDeprecated: Boolean = false): [__EnumValue!]
  inputFields(includeDeprecated: Boolean = false): [__InputValue!] ofType: __Type }
"A field of an object"
type __Field { name: String! description: String args(includeDeprecated: Boolean = false): [__InputValue!]! type: __Type!
  isDeprecated: Boolean! deprecationReason: String }
"An argument, or a member of an input type"
type __InputValue { name: String! description: String type: __Type! defaultValue: String isDeprecated: Boolean!
  deprecationReason: String }
"A value of an enumeration"
type __EnumValue { name: String! description: String isDeprecated: Boolean! deprecationReason: String }
"A directive"
type __Directive { name: String! description: String isRepeatable: Boolean! locations: [__DirectiveLocation!]!
  args(includeDeprecated: Boolean = false): [__InputValue!]! }
"What kind of type it is"
enum __TypeKind { SCALAR OBJECT INTERFACE UNION ENUM INPUT_OBJECT LIST NON_NULL }
"Where a directive may stand"
enum __DirectiveLocation { QUERY MUTATION SUBSCRIPTION FIELD FRAGMENT_DEFINITION FRAGMENT_SPREAD INLINE_FRAGMENT
  VARIABLE_DEFINITION SCHEMA SCALAR OBJECT FIELD_DEFINITION ARGUMENT_DEFINITION INTERFACE UNION ENUM ENUM_VALUE INPUT_OBJECT
  INPUT_FIELD_DEFINITION }
)";

}  // namespace

schema::schema(document definitions) : definitions_(std::move(definitions)) {
  for (std::size_t i = 0; i < definitions_.types.size(); ++i) by_name_.emplace(definitions_.types[i].name, i);
}

boost::system::result<schema, fault> schema::read(std::string_view text) {
  auto own = parse(text), basic = parse(built_in);
  if (!own) return own.error();
  if (!basic) return basic.error();
  std::ranges::move(basic->types, std::back_inserter(own->types));
  std::ranges::move(basic->directives, std::back_inserter(own->directives));
  schema made(std::move(*own));
  const auto missing = [&made](const type_ref& type) { return !made.find(type.innermost()); };
  const auto fault_at = [](const type_definition& type, std::string_view name) {
    return fault{type.name + "." + std::string(name) + " has a type that is not there", type.at};
  };
  for (const auto& type : made.definitions_.types) {
    for (const auto& member : type.members)
      if (missing(member.type)) return fault_at(type, member.name);
    for (const auto& field : type.fields) {
      if (missing(field.type)) return fault_at(type, field.name);
      for (const auto& argument : field.arguments)
        if (missing(argument.type)) return fault_at(type, field.name);
    }
  }
  if (!made.find("Query")) return fault{"There is no type Query", 0};
  return made;
}

const type_definition* schema::find(std::string_view name) const {
  const auto found = by_name_.find(name);
  return found == by_name_.end() ? nullptr : &definitions_.types[found->second];
}

const directive_definition* schema::directive(std::string_view name) const {
  const auto found = std::ranges::find(definitions_.directives, name, &directive_definition::name);
  return found == definitions_.directives.end() ? nullptr : &*found;
}

const type_definition* schema::root(std::string_view operation_kind) const {
  return operation_kind == "query" ? find("Query") : operation_kind == "mutation" ? find("Mutation") : nullptr;
}

const field_definition* schema::field(const type_definition& of, std::string_view name) const {
  if (!name.starts_with("__")) return of.field(name);
  const bool here = name == "__typename" || (is_introspection(name) && of.name == "Query");
  return here ? find(meta_type)->field(name) : nullptr;
}

}  // namespace waggle::graphql
