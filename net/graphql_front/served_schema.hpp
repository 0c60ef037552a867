#pragma once
// The types that `/graphql` serves, and where the native routes' answers have what they promise. Immutable; any thread.
#include "graphql/introspection.hpp"

namespace waggle::rest {

struct served_schema {
  explicit served_schema(graphql::schema from) : types(std::move(from)), itself(types) {}
  graphql::schema types;
  graphql::introspection itself;
};
/// Made at the first call.
const served_schema& graphql_schema();

}  // namespace waggle::rest
