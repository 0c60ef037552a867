#pragma once
// Statements on a copy of a graph, which a restore has put into an ordinary collection (ADR 0097).
#include <string>

#include "actors/cypher/execution.hpp"

namespace waggle::ops {

/// Loads the copy for this one statement, which may only read. Returns the response in the request's format.
reply<std::string> run_on_graph_copy(graph_session& session, const std::string& collection,
                                     const statement_request& request, const class_check& may);

}  // namespace waggle::ops
