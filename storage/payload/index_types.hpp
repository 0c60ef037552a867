#pragma once
// The types of payload indexes, and what is asked of them. Values; any thread.
#include <cstdint>

namespace waggle {

/// The numbers travel between nodes. `none`: there is no index, or its type is unknown.
enum class index_type : std::uint8_t { none, keyword, integer, floating, boolean, geo, text, datetime, uuid };

/// What a condition, a formula, an order or a grouping asks of a key's index.
enum class index_use : std::uint8_t {
  any,
  keyword,
  prefix,
  uuid,
  integer,
  boolean,
  number,
  range,
  time,
  text,
  phrase,
  geo,
  grouping,  ///< also a facet
  order,
  nothing,  ///< a match with an empty list
};

}  // namespace waggle
