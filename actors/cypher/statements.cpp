#include "actors/cypher/statements.hpp"

#include "actors/cypher/vector_candidates.hpp"

namespace waggle::ops {

reply<std::string> run_statement(graph_session& session, const statement_request& request, const class_check& may) {
  auto version = co_await session.committed();
  if (!version) co_return version.error();
  const auto plan = co_await prepare(session, request, *(*version)->data, (*version)->schema);
  if (!plan) co_return plan.error();
  const auto access = (*plan)->compiled.access();
  if (const auto allowed = check_access(access, request.read_only, may); !allowed) co_return allowed.error();

  const auto now = now_ns();
  execution statement{session, request, *plan, now, now};
  if (access.batches && changes_graph(access)) co_return co_await run_in_batches(session, statement);
  if (access.batches) statement.commit_batch = [](const graph_query::graph_changes&) {};
  result<reader_ptr> points = reader_ptr();
  if (access.vector_search) points = co_await open_vector_indexes(session, **version);
  if (!points) co_return points.error();
  const graph_query::graph_changes unchanged;
  const auto edit = [&](graph_query::memory_graph& g, const graph_version& base) {
    if (*points) statement.nearest = vector_candidates{**points, base, unchanged};
    return statement.run(g, base.schema);
  };
  if (access.vector_search) session.call().scope.saw_results(0, 0);

  if (!changes_graph(access)) {
    const auto work = [&] { return edit(*graph_query::memory_graph::fork((*version)->data), **version); };
    auto done = co_await session.compute(request.text, query_phase::runtime, work);
    if (!done) co_return done.error();
    co_return std::move(done->response);
  }
  version->reset();  // it may be old by the time this writer has its turn
  const graph_session::editor editor = edit;
  auto response = co_await session.write(editor, access.vector_search);
  if (response && access.schema) co_await session.finish_rewrite();
  co_return response;
}

}  // namespace waggle::ops
