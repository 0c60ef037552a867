#include "graphql/syntax.hpp"

#include <algorithm>

namespace waggle::graphql {
namespace {
template <class T>
const T* named(const std::vector<T>& all, std::string_view name) {
  const auto found = std::ranges::find(all, name, &T::name);
  return found == all.end() ? nullptr : &*found;
}
}  // namespace

std::string to_string(const type_ref& type) {
  auto text = type.is_list() ? "[" + to_string(type.item.front()) + "]" : type.name;
  return type.required ? text + "!" : text;
}

const input_definition* field_definition::argument(std::string_view wanted) const { return named(arguments, wanted); }
const field_definition* type_definition::field(std::string_view wanted) const { return named(fields, wanted); }
const input_definition* type_definition::member(std::string_view wanted) const { return named(members, wanted); }
const input_definition* directive_definition::argument(std::string_view wanted) const { return named(arguments, wanted); }
const fragment* document::find_fragment(std::string_view name) const { return named(fragments, name); }

}  // namespace waggle::graphql
