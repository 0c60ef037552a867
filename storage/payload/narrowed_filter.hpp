#pragma once
// Adds a condition to a parsed filter. Pure; any thread.
#include <string>

#include "storage/payload/filter.hpp"

namespace waggle {

/// Matches what both `base` and the JSON `condition` match, in the dialect of `base`. Fails if together they exceed a
/// limit of filters.
inline result<filter> narrowed_filter(const filter& base, std::string_view condition, const tokenizer& tokens,
                                      analyzer_factory analyzers) {
  const auto known = base.matches_all() ? std::string_view("\n") : base.text();
  const auto json_at = known.find_last_of("\n\t") + 1;
  std::string text(known.substr(0, json_at));
  text.append(R"({"must":[)").append(condition);
  if (!base.matches_all()) text.append(",").append(known.substr(json_at));
  return filter::of_text(text.append("]}"), tokens, analyzers);
}

}  // namespace waggle
