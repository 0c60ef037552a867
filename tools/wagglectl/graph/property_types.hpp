#pragma once
// The types of imported properties, and the conversion of cells and JSON values to them. Pure; any thread.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/json.hpp"

namespace waggle::ctl {

enum class value_kind : std::uint8_t {
  undeclared,
  ignored,
  string,
  json,  ///< any JSON value, kept as its text
  integer,
  floating,
  boolean,
  // These travel as strings, and the Cypher function of the same name converts them.
  date,
  localtime,
  time,
  localdatetime,
  datetime,
  duration,
  tagged,  ///< of an export: each value names its own type
};

struct property_type {
  value_kind kind = value_kind::undeclared;
  bool list = false;
  char decimal_mark = 0;  ///< 0 = a point, and a comma is refused

  bool is_temporal() const { return kind >= value_kind::date; }
};

/// Takes the names of neo4j-admin and of `wagglectl import`, in any letter case, with `[]` for a list.
std::optional<property_type> parse_property_type(std::string_view name);
std::string_view kind_name(value_kind kind);
std::string type_name(const property_type& type);

/// Calls `use` with each part of the text between separators.
template <class Use>
void for_each_part(std::string_view text, std::string_view separator, Use&& use) {
  for (auto end = text.find(separator); end != std::string_view::npos; end = text.find(separator)) {
    use(text.substr(0, end));
    text.remove_prefix(end + separator.size());
  }
  use(text);
}

// These give the JSON of a property's value. A failure's message completes "the value …".
result<std::string> cell_property(std::string_view cell, const property_type& type, std::string_view separator);
result<std::string> json_property(json_value value, const property_type& type, std::string_view separator);

}  // namespace waggle::ctl
