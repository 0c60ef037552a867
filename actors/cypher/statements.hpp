#pragma once
// A Cypher statement as a transaction of its own.
#include "actors/cypher/execution.hpp"

namespace waggle::ops {

/// Returns the response in the request's format. A statement that writes has committed by then.
reply<std::string> run_statement(graph_session& session, const statement_request& request, const class_check& may);

/// Commits each batch of `CALL { } IN TRANSACTIONS` as it ends. Other writers go on meanwhile.
reply<std::string> run_in_batches(graph_session& session, execution& statement);

}  // namespace waggle::ops
