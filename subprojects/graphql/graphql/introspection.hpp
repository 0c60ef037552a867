#pragma once
// What a schema says about itself, as the data that `__schema` and `__type` choose from (specification §4). Made once;
// immutable then, any thread.
#include "base/json.hpp"
#include "graphql/schema.hpp"

namespace waggle::graphql {

class introspection {
 public:
  explicit introspection(const schema& types);
  introspection(const introspection&) = delete;  // its values point into it
  json_value schema_value() const { return root_["schema"]; }
  /// Types refer to each other by name, `{"ref":"String"}`; not present when there is no such type.
  json_value type(std::string_view name) const { return root_["types"][name]; }

 private:
  json_parser memory_;
  json_value root_;
};

}  // namespace waggle::graphql
