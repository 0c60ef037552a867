#pragma once
// One request's use of its tenant's graph: it reads a committed version, or writes on top of the newest one (ADR 0081).
// Lives in the request's coroutine; that coroutine, and the jobs that it awaits.
#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "actors/cypher/query_failure.hpp"
#include "actors/graph/tenant_graph.hpp"
#include "actors/operations/context.hpp"

namespace waggle {
struct commit_options;
struct graph_commit;
}  // namespace waggle

namespace waggle::ops {

struct graph_edit {
  graph_query::graph_changes changes;
  std::string response;
};

/// The writer lock, and the version to build on.
struct write_turn {
  writer_lock::permit lock;
  tenant_graph::newest base;
};

class graph_session {
 public:
  /// The functions run as jobs of the tenant, within its budgets. They may throw `query_error`, and may run again.
  using reader = std::function<result<std::string>(const graph_version_ptr&)>;
  /// It notes in the set what it reads.
  using editor =
      std::function<result<graph_edit>(graph_query::memory_graph&, graph_query::read_set&, const graph_version& base)>;
  /// Builds a commit on the newest version, or fails with TRANSACTION_CONFLICT.
  using committer = std::function<result<graph_commit>(const graph_version_ptr& newest)>;

  static reply<graph_session> open(context& c);

  context& call() const { return *call_; }
  tenant_graph& graph() const { return *graph_; }
  graph_query::budget_limits limits() const;
  commit_options commit_settings() const;
  /// Of the request's key; "" without one.
  std::string_view key_id() const;
  /// Once it is set, long work of the request fails. Any thread.
  std::atomic<bool>& stop_flag() const { return watch_->stopped; }
  /// Throws `query_error` if it is set.
  void check_stop() const { watch_->check_stop(); }

  /// Loads the graph if need be.
  reply<graph_version_ptr> committed();
  reply<std::string> read(const reader& read);
  /// One transaction; returns its response.
  reply<std::string> write(const editor& edit);
  /// Commits work that was done without the writer lock.
  reply<std::string> commit_on_newest(const committer& make, std::string response);
  /// Commits a `make_rewrite_step`. False if none was due, or it failed.
  boost::asio::awaitable<bool> rewrite_step(bool (*is_due)(const graph_version&));
  /// Completes the filling and emptying of vector indexes, as far as the request's time and the quotas allow.
  boost::asio::awaitable<void> finish_rewrite();
  reply<void> erase_graph();

  /// Runs `work`, which returns a `result`, with the thread's budget set. `text` is the statement, if there is one.
  template <class Work>
  auto guarded(std::string_view text, query_phase phase, const Work& work) const -> std::invoke_result_t<const Work&> {
    try {
      const graph_query::budget allowance(limits());
      return work();
    } catch (const graph_query::query_error& error) {
      return failure_of(error, text, phase);
    }
  }
  /// The same as a job.
  template <class Work>
  auto compute(std::string_view text, query_phase phase, const Work& work) const {
    return call_->db.compute(call_->scope, [this, text, phase, &work] { return guarded(text, phase, work); });
  }

  reply<write_turn> begin_write(bool settled);
  /// The response, which is that of the first time if the request is a repetition. TRANSACTION_CONFLICT if the commit
  /// is stale. Releases `lock` once the next writer may build on it; `step` is as in `command_of`.
  reply<std::string> commit(graph_commit what, writer_lock::permit lock, std::string response,
                            std::string_view step = {});
  /// The response of an earlier request with the same idempotency key, if that has committed.
  reply<std::optional<std::string>> earlier_response(std::string_view step = {});
  /// The same, and no earlier request with that key can commit afterwards.
  reply<bool> has_committed_for_good();

 private:
  /// What a budget polls. Its address stays while the session moves.
  struct work_watch {
    void check_stop() const;

    std::atomic<bool> stopped = false;
    const work_watcher* watcher = nullptr;
    std::uint64_t polls = 0;
    /// Released if others wait for it after `yields_at_us`. May be null.
    writer_lock::holder* yielding_lock = nullptr;
    std::int64_t yields_at_us = 0;
    std::function<void()> poll;
  };
  struct prepared_write;

  graph_session(context& c, std::shared_ptr<tenant_graph> graph);

  reply<graph_version_ptr> load(writer_lock::permit loading, const graph_size& size);
  result<void> run_edit(const editor& edit, const write_turn& turn, bool keeps_lock,
                        std::optional<prepared_write>& out) const;
  reply<std::string> write_once(const editor& edit, bool settled, bool keeps_lock);
  /// TRANSACTION_CONFLICT if the version is abandoned.
  reply<void> wait_until_committed(const tenant_graph::newest& head);
  reply<void> create_collection();

  context* call_;
  std::shared_ptr<tenant_graph> graph_;
  std::shared_ptr<work_watch> watch_ = std::make_shared<work_watch>();
};

/// The work's changes on top of `newest`; TRANSACTION_CONFLICT if something that it has read differs there. As a job.
result<graph_commit> rebased_commit(const graph_session& session, const uncommitted_work& work,
                                    const graph_version_ptr& newest);

/// The limits of work that changes a graph: it cannot grow beyond half of the node's memory budget, indexes included.
class growth_limit {
 public:
  growth_limit(const graph_session& session, const graph_query::memory_graph& g);
  growth_limit(const growth_limit&) = delete;
  growth_limit& operator=(const growth_limit&) = delete;

  /// Throws `query_error`. A budget with `limits` calls it as the work goes on.
  const std::function<void()> check;
  graph_query::budget_limits limits;
};

}  // namespace waggle::ops
