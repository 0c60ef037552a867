#pragma once
// What a loaded tenant keeps in memory of its property graph (ADR 0081). Owned by the tenant's actor, and shared with
// the requests that use it. Any thread.
#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>

#include "actors/graph/plan_cache.hpp"
#include "actors/graph/running_statements.hpp"
#include "actors/graph/transaction_table.hpp"
#include "actors/graph/version_chain.hpp"
#include "actors/graph/writer_lock.hpp"
#include "actors/runtime/async_event.hpp"
#include "base/memory_budget.hpp"
#include "base/tenant_context.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/graph/embedding_points.hpp"

namespace waggle {

struct node_services;
struct remembered_outcome;

class tenant_graph {
 public:
  tenant_graph(node_services& node, const tenant_context& who);
  ~tenant_graph();

  /// The version that the store has. Null if it is not in memory, or the tenant's account is not.
  graph_version_ptr committed();
  struct newest {
    graph_version_ptr version;
    version_chain::fate_ptr fate;  ///< null: it is committed
  };
  /// The same with what has been proposed.
  newest head();
  version_chain::fate fate_of(const newest& head);
  /// Blocking, and without a deadline: a graph that takes longer than a request is there for the next one.
  result<graph_version_ptr> load(const graph_size& size);

  /// 429 if the node has no memory for it.
  result<void> propose(const graph_version& base, graph_version_ptr version);
  void settle(const graph_version& version, bool in_doubt);
  /// Frees the numbers of an embedding that the store has now.
  void leave_to_store(entity_key owner, const graph_query::embedding& stored) const;
  /// What the log remembers of the request with this idempotency key. Blocking.
  result<std::optional<remembered_outcome>> remembered(std::string_view request_key) const;

  struct memory_state {
    std::uint64_t bytes = 0;
    std::int64_t idle_ms = 0, loaded_for_ms = 0;
  };
  memory_state memory();
  /// Ends expired transactions, and frees an idle graph. Under `pressure`, transactions cannot keep old versions.
  void expire(bool pressure);
  /// For a move of the tenant: rolls back its open transactions, and ends its statements after their present batch.
  void interrupt();
  std::uint64_t interruptions() const { return interruptions_; }
  /// Does nothing while somebody writes. False if nothing was freed.
  bool unload();
  std::uint64_t node_memory_bytes() const { return budget_.limit(); }
  memory_budget& node_memory() const { return budget_; }
  /// Of the version in memory, if there is one. Asking does not keep it there.
  bool has_lists_to_convert();
  const tenant_context& who() const { return who_; }
  const tenant_id& owner() const { return who_.tenant(); }

  writer_lock writers, loaders, copy_readers;
  plan_cache plans;
  /// See `pending_memory`.
  std::atomic<std::uint64_t> pending_bytes = 0;
  transaction_table transactions;
  running_statements running;
  /// Notified when a proposed version is committed or abandoned.
  async_event settled;

 private:
  /// Runs `use` under the lock, after the chain has seen the store's stamp. `use` is told whether it has.
  template <class Use>
  auto observed(Use use);
  /// To the tenant's metrics. Under the lock.
  void report_memory();

  node_services& node_;
  memory_budget& budget_;
  const tenant_context who_;
  const embedding_reader_ptr embeddings_;
  const std::function<void(const tenant_id&, std::int64_t)> resized_;
  std::int64_t reported_bytes_ = 0;
  std::mutex lock_;
  version_chain chain_;
  memory_charge charge_{budget_, memory_use::indexes};
  std::int64_t loaded_us_ = 0;
  std::atomic<std::int64_t> used_us_ = 0;
  std::atomic<std::uint64_t> interruptions_ = 0;
};

}  // namespace waggle
