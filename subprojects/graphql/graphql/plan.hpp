#pragma once
// A request from its text to what is to be done: parsed, checked, with its variables put in. Pure; any thread.
#include <string_view>
#include <vector>

#include "graphql/validation.hpp"

namespace waggle::graphql {

/// A field of the answer. Fragments are gone, and fields that came twice are one.
struct planned_field {
  std::string name;  ///< in the answer
  const field_definition* definition = nullptr;
  const type_definition* type = nullptr;  ///< of its value, without lists
  input arguments;
  std::vector<planned_field> selections;
  offset at = 0;
};

struct plan {
  std::string kind;  ///< query or mutation
  std::vector<planned_field> fields;
};

struct request_text {
  std::string_view document;
  std::string_view operation;  ///< its name; "" = the only one
  json_value variables;
};

inline constexpr std::size_t document_bytes_max = 64 * 1024;

/// Or everything that is wrong with it.
boost::system::result<plan, std::vector<fault>> make_plan(const schema& types, const request_text& request, const request_limits& limits);

}  // namespace waggle::graphql
