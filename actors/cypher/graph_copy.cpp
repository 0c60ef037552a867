#include "actors/cypher/graph_copy.hpp"

#include "actors/data/collection_reader.hpp"
#include "base/work_limit.hpp"
#include "storage/graph/loader.hpp"

namespace waggle::ops {
namespace {

reply<void> read_graph_copy(context& c, const collection_reader& from, graph_copy_loader& into) {
  constexpr std::size_t page_points = 4096, page_bytes = 1U << 20;
  std::string cursor;
  do {
    if (c.scope.deadline_ms() <= 0)
      co_return failure(ec::deadline_exceeded, "The deadline passed while the copy of the graph was loaded");
    auto read = [&] { return from.list(page_points, 0, cursor, page_bytes); };
    const auto page = co_await c.db.read_disk(c.scope, read);
    if (!page) co_return page.error();
    auto add = [&]() -> result<void> {
      try {
        const work_limit limit(std::chrono::steady_clock::now() + std::chrono::milliseconds(c.scope.deadline_ms()),
                               c.db.rt().stop_flag());
        return into.add(page->points);
      } catch (const work_stopped&) {
        return failure(ec::deadline_exceeded);
      }
    };
    if (const auto added = co_await run_in(c.db.rt(), work_class::query, c.scope.who().tenant(), add); !added)
      co_return added;
    cursor = page->next_cursor;
  } while (!cursor.empty());
  co_return result<void>();
}

}  // namespace

reply<std::string> run_on_graph_copy(graph_session& session, const std::string& collection,
                                     const statement_request& request, const class_check& may) {
  auto& c = session.call();
  // A tenant has one copy in memory at a time.
  const auto turn = co_await session.graph().copy_readers.acquire(c.scope.deadline_ms());
  if (!turn) co_return failure(ec::deadline_exceeded, "Another statement is reading a copy of the graph; retry");
  const auto reader = co_await c.db.open(c.scope, collection, false);
  if (!reader) co_return reader.error();
  auto fits = charge_load(session.graph().node_memory(), 0, 0);
  if (!fits) co_return fits.error();
  graph_copy_loader loader(std::move(*fits));
  if (const auto read = co_await read_graph_copy(c, **reader, loader); !read) co_return read.error();
  const auto version = loader.finish();
  if (!version) co_return version.error();

  // The copy is in memory, so the statement needs no fiber, even if its collection is distributed.
  call_context local(c.scope.who(), c.scope.deadline_us());
  const auto compile = [&]() -> result<graph_plan_ptr> {
    return std::make_shared<const graph_plan>(request.text, *(*version)->data, (*version)->schema, *request.procedures,
                                              session.limits());
  };
  const auto compile_guarded = [&] { return session.guarded(request.text, query_phase::compile, compile); };
  const auto plan = co_await c.db.compute(local, compile_guarded);
  if (!plan) co_return plan.error();
  const auto access = (*plan)->compiled.access();
  if (const auto allowed = check_access(access, true, may); !allowed) co_return allowed.error();
  if (access.vector_search) c.scope.saw_results(0, 0);

  const auto now = now_ns();
  execution statement{session, request, *plan, now, now};
  if (access.batches) statement.batches = nothing_to_commit();
  const auto run = [&] {
    return statement.run(*graph_query::memory_graph::fork((*version)->data), (*version)->schema);
  };
  auto done = co_await c.db.compute(local, run);
  if (!done) co_return done.error();
  co_return std::move(done->response);
}

}  // namespace waggle::ops
