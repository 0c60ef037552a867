#include "actors/cypher/transactions.hpp"

#include <algorithm>

#include "actors/cypher/replay.hpp"
#include "base/uuid.hpp"
#include "graph_query/store/tracking_graph.hpp"
#include "storage/graph/commit.hpp"

namespace waggle::ops {
namespace {

/// A transaction that a request has taken out of the table. It ends with this object, unless it is kept.
class borrowed_transaction {
 public:
  borrowed_transaction(transaction_table& table, transaction_ptr taken) : table_(table), taken_(std::move(taken)) {}
  ~borrowed_transaction() {
    if (taken_) table_.close(taken_->id);
  }
  borrowed_transaction(const borrowed_transaction&) = delete;
  borrowed_transaction& operator=(const borrowed_transaction&) = delete;

  open_transaction& get() const { return *taken_; }
  void keep() {
    taken_->used_us = system_clock().steady_us();
    table_.put_back(std::move(taken_));
  }

 private:
  transaction_table& table_;
  transaction_ptr taken_;
};

result<transaction_ptr> take_transaction(graph_session& session, const std::string& id) {
  return session.graph().transactions.take(id, std::string(session.key_id()), system_clock().steady_us());
}

result<void> charge_memory(const graph_session& session, open_transaction& tx) {
  constexpr std::size_t change_bytes = 128;
  const auto& [base, data, changes, reads] = tx.work;
  const auto before = base->data->memory_bytes();
  const auto grown = std::max(data->memory_bytes(), before) - before;
  const auto changed = change_bytes * (changes.nodes.size() + changes.relationships.size());
  const auto bytes_max = session.limits().memory_bytes;
  if (std::max(changes.indexes ? 0 : grown, changed) + changes.embedding_bytes > bytes_max)
    return failure(ec::query_limit_exceeded,
                   "The transaction's changes need more than " + std::to_string(bytes_max) + " bytes; commit earlier");
  return tx.memory.try_resize(std::max(grown, changed) + changes.embedding_bytes + reads.bytes() + tx.statement_bytes);
}

reply<std::string> run_in_transaction(graph_session& session, open_transaction& tx, const statement_request& request,
                                      const class_check& may) {
  tx.is_revoked = request.is_revoked;
  auto& work = tx.work;
  const auto schema = work.changes.indexes ? nullptr : work.base->schema;
  const auto plan = co_await prepare(session, request, *work.data, schema);
  if (!plan) co_return plan.error();
  const auto access = (*plan)->compiled.access();
  if (const auto allowed = check_access(access, tx.read_only || request.read_only, may); !allowed)
    co_return allowed.error();

  execution statement{session, request, *plan, tx.began_ns, now_ns(), tx.id};
  if (!tx.read_only) statement.reads = &work.reads;
  result<vector_indexes> indexes = vector_indexes();
  if (access.vector_search) indexes = co_await open_vector_indexes(session, *work.base);
  if (!indexes) co_return indexes.error();
  if (access.vector_search) session.call().scope.saw_results(0, 0);

  std::shared_ptr<graph_query::memory_graph> after;
  const auto job = [&] {
    statement.nearest = indexes->candidates_for(*work.data);
    after = graph_query::memory_graph::fork(work.data);
    return statement.run(*after, schema);
  };
  auto done = co_await session.compute(request.text, query_phase::runtime, job);
  if (!done) co_return done.error();
  if (tx.read_only) co_return std::move(done->response);
  keep_for_replay(tx, statement);
  tx.access.vector_search = tx.access.vector_search || access.vector_search;
  if (changes_graph(access)) {
    work.data = std::move(after);
    tx.access.writes = tx.access.writes || access.writes;
    tx.access.deletes = tx.access.deletes || access.deletes;
    tx.access.schema = tx.access.schema || access.schema;
    add_changes(work.changes, done->changes);
  }
  if (const auto fits = charge_memory(session, tx); !fits) co_return fits.error();
  co_return std::move(done->response);
}

reply<void> commit_changes(graph_session& session, open_transaction& tx) {
  auto& work = tx.work;
  result<vector_indexes> indexes = vector_indexes();
  if (tx.access.vector_search && !tx.statements.empty()) indexes = co_await open_vector_indexes(session, *work.base);
  if (!indexes) co_return indexes.error();
  const graph_session::committer make = [&](const graph_version_ptr& newest) {
    sort_changes(work.changes);
    if (tx.access.deletes) {
      const auto own = graph_query::memory_graph::fork(work.data);
      graph_query::check_deleted_nodes(graph_query::tracking_graph(*own, work.reads), work.changes);
    }
    auto rebased = rebased_commit(session, work, newest);
    if (rebased) return rebased;
    return replay(session, tx, *indexes, newest);
  };
  std::string response = "committed";
  const auto done = co_await session.commit_on_newest(make, std::move(response));
  if (!done) co_return done.error();
  co_return result<void>();
}

}  // namespace

reply<std::string> begin_transaction(graph_session& session, const statement_request& first, const class_check& may,
                                     std::optional<std::int64_t> timeout_ms) {
  auto version = co_await session.committed();
  if (!version) co_return version.error();
  auto tx = std::make_unique<open_transaction>(session.graph().node_memory(), session.graph().pending_bytes);
  tx->id = new_uuid_v4();
  tx->key_id = session.key_id();
  tx->read_only = first.read_only;
  tx->began_ns = now_ns();
  tx->began_us = system_clock().steady_us();
  if (timeout_ms) tx->ends_us = tx->began_us + 1000 * *timeout_ms;
  tx->idle_us_max = std::int64_t{1'000'000} * session.call().config.graph.transaction_idle_seconds;
  tx->work.base = std::move(*version);
  tx->work.data = tx->work.base->data;
  auto& table = session.graph().transactions;
  if (!table.open(tx->id)) {
    co_await table.end_revoked();
    if (const auto room = table.open(tx->id); !room) co_return room.error();
  }
  borrowed_transaction borrowed(table, std::move(tx));
  auto response = co_await run_in_transaction(session, borrowed.get(), first, may);
  if (response) borrowed.keep();
  co_return response;
}

reply<std::string> continue_transaction(graph_session& session, const std::string& id, const statement_request& request,
                                        const class_check& may) {
  constexpr std::size_t repeatable_bytes_max = 64 << 10;
  auto taken = take_transaction(session, id);
  if (!taken) co_return taken.error();
  borrowed_transaction borrowed(session.graph().transactions, std::move(*taken));
  auto& tx = borrowed.get();
  std::string key(session.call().scope.request_key());
  if (!key.empty()) key += "\n" + std::to_string(session.call().scope.fingerprint());
  result<std::string> response = tx.last_response;
  if (key.empty() || key != tx.last_request_key) {
    response = co_await run_in_transaction(session, tx, request, may);
    if (!response) co_return response;
    tx.last_response = !key.empty() && response->size() <= repeatable_bytes_max ? *response : "";
    tx.last_request_key = std::move(key);
  } else if (response->empty()) {
    co_return failure(ec::transaction_conflict, "The statement was repeated, and its result was not kept");
  }
  borrowed.keep();
  co_return response;
}

reply<void> commit_transaction(graph_session& session, const std::string& id, const class_check& may) {
  auto taken = take_transaction(session, id);
  if (!taken && taken.error().code == ec::transaction_not_found) {
    // This may be the repetition of a commit whose response was lost.
    const auto committed = co_await session.has_committed_for_good();
    if (!committed) co_return committed.error();
    if (*committed) co_return result<void>();
  }
  if (!taken) co_return taken.error();
  auto& tx = **taken;
  session.graph().transactions.close(id);
  if (const auto allowed = check_access(tx.access, false, may); !allowed) co_return allowed;
  if (!tx.work.changes.empty())
    if (const auto done = co_await commit_changes(session, tx); !done) co_return done;
  if (tx.access.schema) co_await session.finish_rewrite();
  co_return result<void>();
}

result<void> keep_transaction_alive(graph_session& session, const std::string& id) {
  auto taken = take_transaction(session, id);
  if (!taken) return taken.error();
  borrowed_transaction(session.graph().transactions, std::move(*taken)).keep();
  return {};
}

result<void> roll_back_transaction(graph_session& session, const std::string& id) {
  const auto taken = take_transaction(session, id);
  if (!taken) return taken.error();
  session.graph().transactions.close(id);
  return {};
}

}  // namespace waggle::ops
