#pragma once
// The steps of one Cypher statement, whichever kind of transaction it belongs to.
#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "actors/cypher/graph_session.hpp"

namespace waggle::ops {

struct statement_summary {
  const std::vector<std::string>& columns;
  graph_query::access_needs access;
  graph_query::update_counters counters;
  std::size_t row_count = 0;
  double execution_ms = 0;
  std::string_view transaction_id;  ///< "" outside an explicit transaction
  /// Null without PROFILE.
  const graph_query::value& profile;
  const graph_query::graph& data;
};

/// How a protocol encodes a result, inside the job that computes it.
struct result_format {
  void (*append_row)(std::string& rows, const graph_query::graph& g, std::span<const graph_query::value> row);
  std::string (*response)(const statement_summary& summary, std::string_view rows);
};

struct statement_request {
  std::string text;
  graph_query::value parameters;  ///< a map
  bool read_only = false;
  result_format format;
  const graph_query::procedure_catalog* procedures = nullptr;
  /// For an explicit transaction, or between batches.
  revocation_check is_revoked = nullptr;
  /// Gives the next batch of IN TRANSACTIONS a deadline of its own. Null if the client has set one for the whole.
  std::function<void()> renew_deadline = nullptr;
};

/// Checks the request under the permission class W or D.
using class_check = std::function<result<void>(char permission_class)>;

inline bool changes_graph(const graph_query::access_needs& access) { return access.writes || access.deletes; }
result<void> check_access(const graph_query::access_needs& access, bool read_only, const class_check& may);

/// A plan that tells what the statement needs. `schema` is as in `graph_plan`.
reply<graph_plan_ptr> prepare(graph_session& session, const statement_request& request, const graph_query::graph& g,
                              std::shared_ptr<const graph_schema> schema);

/// One run of a statement. It is set up in the request's coroutine, and `run` is called in a job.
struct execution {
  const graph_session& session;
  const statement_request& request;
  graph_plan_ptr plan;
  std::int64_t transaction_time = 0, statement_time = 0;
  std::string_view transaction_id = {};
  graph_query::candidate_source nearest = nullptr;
  graph_query::batch_transactions batches = {};
  /// Null if nobody needs to know what it reads.
  graph_query::read_set* reads = nullptr;
  std::uint64_t steps_max = UINT64_MAX;

  /// Plans again if the plan does not suit the graph. May throw `work_stopped`.
  result<graph_edit> run(graph_query::memory_graph& g, const std::shared_ptr<const graph_schema>& schema);

  /// Of the last run. The hash covers its rows and counters, and is 0 outside an explicit transaction that may write.
  std::size_t result_hash = 0;
  std::uint64_t steps = 0;
};

/// For IN TRANSACTIONS in a statement that only reads.
graph_query::batch_transactions nothing_to_commit();

std::int64_t now_ns();

}  // namespace waggle::ops
