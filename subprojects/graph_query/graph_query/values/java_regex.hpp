#pragma once
// Cypher's regular expressions are Java's. Pure; any thread.
#include <string>
#include <string_view>

namespace waggle::graph_query {

/// Rewrites what Java has and PCRE2 lacks: the flags u, U and d, \uXXXX, nested and intersected classes, and the names
/// of properties. Everything else stays, so PCRE2's own syntax works too.
std::string java_to_pcre(std::string_view pattern);

}  // namespace waggle::graph_query
