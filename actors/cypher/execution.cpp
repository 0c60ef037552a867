#include "actors/cypher/execution.hpp"

#include <chrono>

namespace waggle::ops {
namespace {

graph_plan_ptr compile(const graph_session& session, const statement_request& request, const graph_query::graph& g,
                       const std::shared_ptr<const graph_schema>& schema) {
  auto plan = std::make_shared<const graph_plan>(request.text, g, schema, *request.procedures, session.limits());
  if (schema) session.graph().plans.put(request.text, plan);
  return plan;
}

}  // namespace

std::int64_t now_ns() { return std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count(); }

result<void> check_access(const graph_query::access_needs& access, bool read_only, const class_check& may) {
  if (read_only && changes_graph(access))
    return failure(ec::forbidden, "The statement writes, but the request is read-only", R"({"reason":"read_only"})");
  const auto check = [&may](char permission_class, const char* refusal) -> result<void> {
    const auto allowed = may(permission_class);
    if (allowed) return {};
    auto why = allowed.error();
    if (why.code == ec::forbidden) why.message = refusal;
    return why;
  };
  if (access.writes)
    if (auto allowed = check('W', "The statement writes, but the key has no permission to write"); !allowed)
      return allowed;
  return access.deletes ? check('D', "The statement deletes, but the key has no permission to delete") : result<void>();
}

reply<graph_plan_ptr> prepare(graph_session& session, const statement_request& request, const graph_query::graph& g,
                              std::shared_ptr<const graph_schema> schema) {
  if (auto known = session.graph().plans.find(request.text)) co_return known;
  const auto work = [&]() -> result<graph_plan_ptr> { return compile(session, request, g, schema); };
  co_return co_await session.compute(request.text, query_phase::compile, work);
}

result<graph_edit> execution::run(graph_query::memory_graph& g, const std::shared_ptr<const graph_schema>& schema) {
  return session.guarded(request.text, query_phase::runtime, [&]() -> result<graph_edit> {
    const auto began = std::chrono::steady_clock::now();
    if (!plan->suits(g, schema.get())) plan = compile(session, request, g, schema);
    const auto& statement = plan->compiled;
    statement_summary summary{statement.columns(), statement.explained_access(), {}, 0, 0, transaction_id};
    std::string rows;
    const auto take_row = [&](std::span<const graph_query::value> row) {
      const auto before = rows.size();
      request.format.append_row(rows, g, row);
      // The rows are copied once into the response. The run's budget ends with the run.
      graph_query::budget::charge(2 * (rows.size() - before));
      ++summary.row_count;
      return true;
    };
    const growth_limit growth(session, g);
    auto done = statement.run(g, request.parameters,
                              {growth.limits, transaction_time, statement_time, commit_batch, nearest}, take_row);
    growth.check();
    summary.counters = done.counters;
    summary.execution_ms = std::chrono::duration<double, std::milli>(std::chrono::steady_clock::now() - began).count();
    if (hashes_rows) rows_hash = std::hash<std::string>{}(rows);
    return graph_edit{std::move(done.changes), request.format.response(summary, rows)};
  });
}

}  // namespace waggle::ops
