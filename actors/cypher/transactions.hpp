#pragma once
// Explicit transactions, which span requests. One reads and changes a snapshot, holds no lock, and commits if nothing
// that it has read has changed since.
#include <optional>

#include "actors/cypher/execution.hpp"

namespace waggle::ops {

/// Each returns the statement's response. A statement that fails rolls its transaction back.
reply<std::string> begin_transaction(graph_session& session, const statement_request& first, const class_check& may,
                                     std::optional<std::int64_t> timeout_ms);
reply<std::string> continue_transaction(graph_session& session, const std::string& id, const statement_request& request,
                                        const class_check& may);

reply<void> commit_transaction(graph_session& session, const std::string& id, const class_check& may);
/// Starts its idle time again.
result<void> keep_transaction_alive(graph_session& session, const std::string& id);
result<void> roll_back_transaction(graph_session& session, const std::string& id);

}  // namespace waggle::ops
