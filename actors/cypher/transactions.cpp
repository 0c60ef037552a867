#include "actors/cypher/transactions.hpp"

#include <algorithm>

#include "actors/cypher/vector_candidates.hpp"
#include "base/uuid.hpp"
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

std::string key_id_of(const graph_session& session) { return session.call().who ? session.call().who->key_id : ""; }

result<transaction_ptr> take_transaction(graph_session& session, const std::string& id) {
  return session.graph().transactions.take(id, key_id_of(session), system_clock().steady_us());
}

/// Keeps what is needed to run a reading statement again, within bounds.
void note_read(open_transaction& tx, const execution& ran) {
  constexpr std::size_t reads_max = 64, read_bytes_max = 1 << 20;
  tx.read_bytes += ran.request.text.size() + ran.request.parameters.weight();
  if (tx.reads.size() == reads_max || tx.read_bytes > read_bytes_max) tx.reads_are_complete = false;
  if (!tx.reads_are_complete) return tx.reads.clear();
  tx.reads.emplace_back([request = ran.request, times = std::pair(ran.transaction_time, ran.statement_time),
                         limits = ran.session.limits(), hash = ran.rows_hash](const graph_version& newer) {
    const auto g = graph_query::memory_graph::fork(newer.data);
    std::string rows;
    const auto take_row = [&](std::span<const graph_query::value> row) {
      const auto before = rows.size();
      request.format.append_row(rows, *g, row);
      graph_query::budget::charge(rows.size() - before);
      return true;
    };
    try {
      graph_query::statement(request.text, *g, *request.procedures, limits)
          .run(*g, request.parameters, {limits, times.first, times.second, nullptr}, take_row);
    } catch (const graph_query::query_error&) {
      return false;
    }
    return std::hash<std::string>{}(rows) == hash;
  });
}

reply<void> become_writer(graph_session& session, open_transaction& tx) {
  auto turn = co_await session.begin_write(true);
  if (!turn) co_return turn.error();
  const auto& newest = turn->base.version;
  if (newest->stamp != tx.base->stamp) {
    const auto work = [&]() -> result<void> {
      if (tx.reads_are_complete && std::ranges::all_of(tx.reads, [&](const auto& same) { return same(*newest); }))
        return {};
      return failure(ec::transaction_conflict);
    };
    if (const auto valid = co_await session.compute({}, query_phase::runtime, work); !valid) co_return valid;
  }
  tx.reads.clear();
  tx.lock = std::move(turn->lock);
  tx.base = newest;
  tx.data = newest->data;
  co_return result<void>();
}

result<void> add_changes(const graph_session& session, open_transaction& tx, const graph_query::graph_changes& more) {
  constexpr std::size_t change_bytes = 256;
  auto& all = tx.changes;
  all.nodes.insert(all.nodes.end(), more.nodes.begin(), more.nodes.end());
  all.relationships.insert(all.relationships.end(), more.relationships.begin(), more.relationships.end());
  all.indexes = all.indexes || more.indexes;
  const auto before = tx.base->data->memory_bytes();
  const auto grown = more.indexes ? 0 : std::max(tx.data->memory_bytes(), before) - before;
  const auto bytes_max = session.limits().memory_bytes;
  if (std::max(grown, change_bytes * (all.nodes.size() + all.relationships.size())) <= bytes_max) return {};
  return failure(ec::query_limit_exceeded,
                 "The transaction's changes need more than " + std::to_string(bytes_max) + " bytes; commit earlier");
}

reply<std::string> run_in_transaction(graph_session& session, open_transaction& tx, const statement_request& request,
                                      const class_check& may) {
  tx.is_revoked = request.is_revoked;
  const auto schema = [&tx] { return tx.changes.indexes ? nullptr : tx.base->schema; };
  const auto plan = co_await prepare(session, request, *tx.data, schema());
  if (!plan) co_return plan.error();
  const auto access = (*plan)->compiled.access();
  if (const auto allowed = check_access(access, tx.read_only || request.read_only, may); !allowed)
    co_return allowed.error();
  if (changes_graph(access) && !tx.lock)
    if (const auto writing = co_await become_writer(session, tx); !writing) co_return writing.error();

  execution statement{session, request, *plan, tx.began_ns, now_ns(), tx.id};
  statement.hashes_rows = !tx.lock && !tx.read_only;
  // The engine has only the newest vectors, so an older snapshot is scanned.
  result<reader_ptr> points = reader_ptr();
  if (access.vector_search && tx.base == session.graph().committed())
    points = co_await open_vector_indexes(session, *tx.base);
  if (!points) co_return points.error();
  if (*points) statement.nearest = vector_candidates{**points, *tx.base, tx.changes};
  if (access.vector_search) session.call().scope.saw_results(0, 0);

  std::shared_ptr<graph_query::memory_graph> after;
  const auto work = [&] {
    after = graph_query::memory_graph::fork(tx.data);
    return statement.run(*after, schema());
  };
  auto done = co_await session.compute(request.text, query_phase::runtime, work);
  if (!done) co_return done.error();
  if (statement.hashes_rows) note_read(tx, statement);
  if (changes_graph(access)) {
    tx.data = std::move(after);
    tx.access.writes = tx.access.writes || access.writes;
    tx.access.deletes = tx.access.deletes || access.deletes;
    tx.access.schema = tx.access.schema || access.schema;
    if (const auto fits = add_changes(session, tx, done->changes); !fits) co_return fits.error();
  }
  co_return std::move(done->response);
}

void sort_ids(std::vector<graph_query::entity_id>& ids) {
  std::ranges::sort(ids);
  ids.erase(std::ranges::unique(ids).begin(), ids.end());
}

}  // namespace

reply<std::string> begin_transaction(graph_session& session, const statement_request& first, const class_check& may,
                                     std::optional<std::int64_t> timeout_ms) {
  auto version = co_await session.committed();
  if (!version) co_return version.error();
  auto tx = std::make_unique<open_transaction>();
  tx->id = new_uuid_v4();
  tx->key_id = key_id_of(session);
  tx->read_only = first.read_only;
  tx->began_ns = now_ns();
  tx->began_us = system_clock().steady_us();
  if (timeout_ms) tx->ends_us = tx->began_us + 1000 * *timeout_ms;
  tx->idle_us_max = std::int64_t{1'000'000} * session.call().config.graph.transaction_idle_seconds;
  tx->base = std::move(*version);
  tx->data = tx->base->data;
  auto& table = session.graph().transactions;
  if (!table.open(tx->id)) {
    co_await table.end_revoked(false);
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
  if (!tx.changes.empty()) {
    const auto work = [&]() -> result<graph_commit> {
      sort_ids(tx.changes.nodes);
      sort_ids(tx.changes.relationships);
      return make_commit(tx.base, tx.data, tx.changes, session.commit_settings());
    };
    auto what = co_await session.compute({}, query_phase::runtime, work);
    if (!what) co_return what.error();
    std::string response = "committed";
    const auto done = co_await session.commit(std::move(*what), tx.lock, std::move(response));
    if (!done) co_return done.error();
  }
  tx.lock.reset();
  if (tx.access.schema) co_await session.finish_rewrite();
  co_return result<void>();
}

result<void> roll_back_transaction(graph_session& session, const std::string& id) {
  const auto taken = take_transaction(session, id);
  if (!taken) return taken.error();
  session.graph().transactions.close(id);
  return {};
}

}  // namespace waggle::ops
