#pragma once
// Parses JSON, and what Python writes in its place: NaN, halves of surrogate pairs, and the `repr` of dicts and lists.
// A parser owns the document that it parsed last. One thread at a time.
#include <string>
#include <string_view>
#include <vector>

#include "base/json.hpp"

namespace waggle::ctl {

class lenient_json_parser {
 public:
  /// Valid JSON is never changed.
  result<json_value> parse(std::string_view text);
  /// Which values of the last document JSON cannot hold, and what they became.
  const std::vector<std::string>& changes() const { return changes_; }

 private:
  json_parser parser_;
  std::vector<std::string> changes_;
};

}  // namespace waggle::ctl
