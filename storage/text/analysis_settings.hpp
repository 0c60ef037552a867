#pragma once
// The JSON of a `text_analysis`: the member of that name in requests, responses and a collection's notes. Pure; any
// thread.
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "base/json.hpp"
#include "storage/text/analysis.hpp"

namespace waggle {

/// Omitted members take the defaults of a new collection. These are stored as omitted, so they can never change.
/// VALIDATION_ERROR names the member.
result<text_analysis> read_text_analysis(const json_value& settings);
/// Valid settings with every member but absent `fields`. Missing ones are those of a collection that has none.
std::string complete_text_analysis(const json_value& settings);

}  // namespace waggle
