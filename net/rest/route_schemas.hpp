#pragma once
// What each route takes and answers, in the notation of schema_notation.hpp. The OpenAPI document is made of it; the contract tests hold every answer
// against it. Immutable; any thread.
#include <span>
#include <string_view>

#include "net/rest/routes.hpp"

namespace waggle::rest {

struct named_schema {
  std::string_view name;
  std::string_view type;
};

struct route_schema {
  std::string_view route;       ///< "POST /search"
  std::string_view answer;      ///< a type, or "text": no JSON, or "204": nothing; "202 " before it: the work has only begun
  std::string_view request;     ///< "" = no body; "?" behind it: it may be missing; "form " before it: multipart/form-data
  std::string_view parameters;  ///< of the query, as members of an object
  std::string_view begun = {};  ///< what `Prefer: respond-async`, or Qdrant's `wait=false`, is answered, with 202; "" = it makes no difference
};

std::span<const named_schema> named_schemas();
/// Throws when a route has none: a fault of the program.
const route_schema& schema_of(const route& r);

}  // namespace waggle::rest
