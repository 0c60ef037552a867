#include "actors/cypher/execution.hpp"

#include <array>
#include <bit>
#include <chrono>
#include <optional>

#include "graph_query/store/tracking_graph.hpp"

namespace waggle::ops {
namespace {

graph_plan_ptr compile(const graph_session& session, const statement_request& request, const graph_query::graph& g,
                       const std::shared_ptr<const graph_schema>& schema) {
  auto plan = std::make_shared<const graph_plan>(request.text, g, schema, *request.procedures, session.limits());
  if (schema) session.graph().plans.put(request.text, plan);
  return plan;
}

std::size_t hash_of(std::string_view rows, const graph_query::update_counters& counters) {
  const auto counted = std::bit_cast<std::array<char, sizeof counters>>(counters);
  const std::hash<std::string_view> hash;
  return hash(rows) ^ hash({counted.data(), counted.size()});
}

}  // namespace

graph_query::batch_transactions nothing_to_commit() {
  return {nullptr, [](const graph_query::graph_changes&) { return true; }};
}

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
    std::optional<graph_query::tracking_graph> tracked;
    auto& used = reads ? static_cast<graph_query::graph&>(tracked.emplace(g, *reads)) : g;
    std::string rows;
    std::size_t row_count = 0;
    const auto take_row = [&](std::span<const graph_query::value> row) {
      const auto before = rows.size();
      request.format.append_row(rows, used, row);
      // The rows are copied once into the response. The run's budget ends with the run.
      graph_query::budget::charge(2 * (rows.size() - before));
      ++row_count;
      return true;
    };
    growth_limit growth(session, g);
    growth.limits.steps = steps_max;
    auto done = statement.run(
        used, request.parameters,
        {growth.limits, transaction_time, statement_time, batches, nearest, transaction_id.empty()}, take_row);
    growth.check();
    steps = done.steps;
    if (reads && !transaction_id.empty()) result_hash = hash_of(rows, done.counters);
    const std::chrono::duration<double, std::milli> took = std::chrono::steady_clock::now() - began;
    const statement_summary summary{statement.columns(), statement.explained_access(),
                                    done.counters,       row_count,
                                    took.count(),        transaction_id,
                                    done.profile,        g};
    return graph_edit{std::move(done.changes), request.format.response(summary, rows)};
  });
}

}  // namespace waggle::ops
