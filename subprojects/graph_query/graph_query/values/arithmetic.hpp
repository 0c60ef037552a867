#pragma once
// The arithmetic operators. Null in, null out; an integer overflow or a wrong type is an error. Pure; any thread.
#include "graph_query/values/value.hpp"

namespace waggle::graph_query {

/// Also joins strings and lists.
value add(const value& a, const value& b);
/// Two strings, or two lists.
value joined(const value& a, const value& b);
value subtract(const value& a, const value& b);
value multiply(const value& a, const value& b);
value divide(const value& a, const value& b);
value modulo(const value& a, const value& b);
value power(const value& a, const value& b);
value negate(const value& a);

/// A byte array becomes the list of its signed bytes, as in Neo4j. Any other value stays.
value bytes_as_list(value v);

}  // namespace waggle::graph_query
