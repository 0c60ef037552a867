#pragma once
// The options that all searches share. Pure; any thread.
#include <optional>

#include "base/json.hpp"
#include "storage/payload/filter.hpp"

namespace waggle::ops {

/// Which of the alias pairs an answer carries.
struct result_options {
  bool vectors = true;
  bool metadata = true;
  bool compact = false;  ///< only `vector` and `payload` of each alias pair
};
struct search_options {
  std::size_t limit = 10;
  std::optional<float> threshold;
  std::optional<filter> accept;
  std::size_t ef = 0;
  bool exact = false;
  result_options show;
  std::size_t offset = 0;
  json_value filter_json = {};  ///< what `accept` was parsed from
};

}  // namespace waggle::ops
