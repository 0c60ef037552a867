#pragma once
// Text to tree, and back to places that people can find. Pure; any thread. The door to PEGTL.
#include <string_view>

#include "base/error.hpp"
#include "graphql/syntax.hpp"

namespace waggle::graphql {

/// Why an operation is not carried out, as GraphQL clients are told.
struct fault {
  std::string message;
  offset at = 0;
  bool of_syntax = false;
};

/// Selections, values and types nested deeper are refused while they are read.
inline constexpr std::size_t nesting_max = 50;

/// The whole text; client documents and schemas alike.
boost::system::result<document, fault> parse(std::string_view text);

struct place {
  std::size_t line = 1, column = 1;
};
place place_of(std::string_view text, offset at);

}  // namespace waggle::graphql
