#pragma once
// Which payload indexes a filter or a formula needs under strict mode, and how large a filter is. They look at JSON
// that may be malformed, and pass over what the real parser refuses. Pure; any thread.
#include <string>
#include <string_view>
#include <vector>

#include "base/json.hpp"

namespace waggle::qdrant {

/// What an index can answer.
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
  grouping
};

struct index_need {
  std::string key;
  index_use use = index_use::any;
};

/// Each condition repeats the path of the `nested` ones around it, so a small filter could spell out gigabytes.
constexpr std::size_t strict_key_bytes_max = 1 << 20;

struct filter_profile {
  std::vector<index_need> needs;
  std::size_t conditions = 0;
  std::size_t longest_list = 0;  ///< of values or ids in one condition
  std::size_t key_bytes = 0;     ///< above `strict_key_bytes_max`, the rest is incomplete
};

filter_profile profile_filter(const json_value& filter);
filter_profile profile_formula(const json_value& expression);

/// `schema` is that of a declared index.
bool serves(const json_value& schema, index_use use);
/// The types of index that would, for a message.
std::string_view types_serving(index_use use);

}  // namespace waggle::qdrant
