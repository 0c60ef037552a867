#include "actors/cypher/replay.hpp"

#include <algorithm>

#include "storage/graph/commit.hpp"

namespace waggle::ops {
namespace {

constexpr std::uint64_t replay_steps_max = 2'000'000;

}  // namespace

void keep_for_replay(open_transaction& tx, const execution& ran) {
  constexpr std::uint64_t statements_max = 1024, bytes_max = 16 << 20, plan_bytes_per_character = 32;
  ++tx.statement_count;
  tx.statement_steps += ran.steps;
  tx.statement_bytes += plan_bytes_per_character * ran.request.text.size() + ran.request.parameters.weight();
  if (tx.statement_count > statements_max || tx.statement_bytes > bytes_max || tx.statement_steps > replay_steps_max) {
    tx.statement_steps = replay_steps_max + 1;
    tx.statement_bytes = 0;
    tx.statements.clear();
    return;
  }
  tx.statements.push_back(std::make_shared<const past_statement>(
      past_statement{ran.request, ran.plan, ran.statement_time, ran.result_hash}));
}

result<graph_commit> replay(const graph_session& session, const open_transaction& tx, const vector_indexes& indexes,
                            const graph_version_ptr& newest) {
  if (tx.statements.empty()) return failure(ec::transaction_conflict);
  uncommitted_work again{newest, newest->data};
  auto steps_left = 2 * replay_steps_max;
  for (const auto& past : tx.statements) {
    execution statement{session, past->request, past->plan, tx.began_ns, past->time, tx.id};
    statement.nearest = indexes.candidates_for(*again.data);
    statement.reads = &again.reads;
    statement.steps_max = steps_left;
    std::shared_ptr after = graph_query::memory_graph::fork(again.data);
    const auto done = statement.run(*after, again.changes.indexes ? nullptr : newest->schema);
    if (!done || statement.result_hash != past->result_hash) return failure(ec::transaction_conflict);
    steps_left -= std::min(steps_left, statement.steps);
    if (!changes_graph(past->plan->compiled.access())) continue;
    again.data = std::move(after);
    add_changes(again.changes, done->changes);
  }
  sort_changes(again.changes);
  try {
    graph_query::check_deleted_nodes(*again.data, again.changes);
  } catch (const graph_query::query_error&) {
    return failure(ec::transaction_conflict);
  }
  return rebased_commit(session, again, newest);
}

void add_changes(graph_query::graph_changes& all, const graph_query::graph_changes& more) {
  all.nodes.insert(all.nodes.end(), more.nodes.begin(), more.nodes.end());
  all.relationships.insert(all.relationships.end(), more.relationships.begin(), more.relationships.end());
  all.indexes = all.indexes || more.indexes;
  all.embedding_bytes += more.embedding_bytes;
}

void sort_changes(graph_query::graph_changes& changes) {
  for (auto* ids : {&changes.nodes, &changes.relationships}) {
    std::ranges::sort(*ids);
    ids->erase(std::ranges::unique(*ids).begin(), ids->end());
  }
}

}  // namespace waggle::ops
