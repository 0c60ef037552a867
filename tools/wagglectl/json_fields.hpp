#pragma once
// Fields of a node's response, as numbers and as table cells. Pure; any thread.
#include <cstdint>
#include <string>

#include "base/json.hpp"
#include "tools/wagglectl/console.hpp"

namespace waggle::ctl {

/// Zero when the field is not an unsigned integer.
inline std::uint64_t number_of(json_value value) {
  std::uint64_t n = 0;
  return value.get_uint64(n) ? n : 0;
}

/// An unsigned integer or a string, safe for a terminal; "-" for an empty string and for anything else.
inline std::string shown(json_value value) {
  if (std::uint64_t n = 0; value.get_uint64(n)) return std::to_string(n);
  return value.is_string() && !value.as_string().empty() ? printable(value.as_string()) : "-";
}

}  // namespace waggle::ctl
