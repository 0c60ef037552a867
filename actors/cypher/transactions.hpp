#pragma once
// Explicit transactions, which span requests. One reads a snapshot, and takes the writer lock with its first writing
// statement. If the graph has changed by then, it goes on only if its earlier statements still have the same results.
#include <optional>

#include "actors/cypher/execution.hpp"

namespace waggle::ops {

/// Each returns the statement's response. A statement that fails rolls its transaction back.
reply<std::string> begin_transaction(graph_session& session, const statement_request& first, const class_check& may,
                                     std::optional<std::int64_t> timeout_ms);
reply<std::string> continue_transaction(graph_session& session, const std::string& id, const statement_request& request,
                                        const class_check& may);

reply<void> commit_transaction(graph_session& session, const std::string& id, const class_check& may);
result<void> roll_back_transaction(graph_session& session, const std::string& id);

}  // namespace waggle::ops
