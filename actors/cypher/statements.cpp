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
  if (access.batches && changes_graph(access)) {
    version->reset();
    co_return co_await run_in_batches(session, statement);
  }
  if (access.batches) statement.batches = nothing_to_commit();
  result<vector_indexes> indexes = vector_indexes();
  if (access.vector_search) indexes = co_await open_vector_indexes(session, **version);
  if (!indexes) co_return indexes.error();
  if (access.vector_search) session.call().scope.saw_results(0, 0);
  const auto run = [&](graph_query::memory_graph& g, const graph_version& base) {
    statement.nearest = indexes->candidates_for(*base.data);
    return statement.run(g, base.schema);
  };

  if (!changes_graph(access)) {
    const auto work = [&] { return run(*graph_query::memory_graph::fork((*version)->data), **version); };
    // A conflict says that an embedding of that version has left the store.
    constexpr int attempts_max = 3;
    for (int attempt = 1;; ++attempt) {
      auto done = co_await session.compute(request.text, query_phase::runtime, work);
      if (done) co_return std::move(done->response);
      if (done.error().code != ec::transaction_conflict || attempt == attempts_max) co_return done.error();
      version = co_await session.committed();
      if (!version) co_return version.error();
    }
  }
  version->reset();  // it may be old by the time this writer has its turn
  const graph_session::editor editor = [&](graph_query::memory_graph& g, graph_query::read_set& reads,
                                           const graph_version& base) {
    statement.reads = &reads;
    return run(g, base);
  };
  auto response = co_await session.write(editor);
  if (response && access.schema) co_await session.finish_rewrite();
  co_return response;
}

}  // namespace waggle::ops
