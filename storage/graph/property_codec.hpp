#pragma once
// Property values as JSON that keeps their types, also through a backup (docs/internals/formats/graph.md). Pure; any
// thread. Both directions may throw `query_error`.
#include <optional>

#include "base/json.hpp"
#include "base/text_out.hpp"
#include "graph_query/values/value.hpp"

namespace waggle {

/// `content` is a scalar or a list of scalars. Fails for what could not be read again.
void write_property(json_writer& w, const graph_query::value& content);
/// None if the JSON is no property.
std::optional<graph_query::value> read_property(const json_value& json);

}  // namespace waggle
