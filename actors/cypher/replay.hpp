#pragma once
// After a conflict, an explicit transaction's statements run again on the newest version. If the client would have seen
// the same rows and counters, that run is committed. So transactions that change one entity without returning it all
// commit.
#include "actors/cypher/execution.hpp"
#include "actors/cypher/vector_candidates.hpp"

namespace waggle::ops {

struct past_statement {
  statement_request request;
  graph_plan_ptr plan;
  std::int64_t time = 0;
  std::size_t result_hash = 0;
};

/// A replay holds the writer lock, so only a short transaction keeps its statements.
void keep_for_replay(open_transaction& tx, const execution& ran);
/// TRANSACTION_CONFLICT unless all results are the same. As a job.
result<graph_commit> replay(const graph_session& session, const open_transaction& tx, const vector_indexes& indexes,
                            const graph_version_ptr& newest);

void add_changes(graph_query::graph_changes& all, const graph_query::graph_changes& more);
/// Makes the ids ascending and distinct.
void sort_changes(graph_query::graph_changes& changes);

}  // namespace waggle::ops
