#pragma once
// A statement's result as the body of a response. Any thread.
#include "actors/cypher/execution.hpp"

namespace waggle::graph_front {

extern const ops::result_format json_results;
/// For an agent: the rows end at `tool_result_bytes_max`.
extern const ops::result_format tool_results;
/// A map with the members of the JSON but `rows`, and then a list for each row.
extern const ops::result_format packstream_results;

}  // namespace waggle::graph_front
