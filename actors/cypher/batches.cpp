// `CALL { } IN TRANSACTIONS`. The statement runs as one long job, which hands each batch to the request's coroutine and
// waits until that has committed it.
#include <condition_variable>

#include "actors/cypher/statements.hpp"
#include "storage/graph/commit.hpp"

namespace waggle::ops {
namespace {

/// Ends the statement from inside its run.
struct batch_refused : std::exception {};

/// Shared by the job and the coroutine.
class batch_channel {
 public:
  struct message {
    graph_commit commit;
    /// With the last one, which may have no commit.
    std::optional<result<std::string>> response;
  };

  /// The job's side. Throws unless the batch is committed.
  void commit(graph_commit batch) {
    send({std::move(batch), std::nullopt});
    std::unique_lock guard(lock_);
    while (!answered_.wait_for(guard, std::chrono::milliseconds(50), [this] { return committed_.has_value(); }))
      work_limit::check();
    if (std::exchange(committed_, std::nullopt) != true) throw batch_refused();
  }
  void send(message next) {
    {
      const std::lock_guard guard(lock_);
      next_ = std::move(next);
    }
    sent_.notify();
  }

  /// The coroutine's side. The job always sends a last message, and ends at the request's deadline.
  boost::asio::awaitable<message> receive() {
    message received;
    auto waiting = sent_.wait(
        [&] {
          const std::lock_guard guard(lock_);
          if (!next_) return false;
          received = std::move(*next_);
          next_.reset();
          return true;
        },
        no_timeout);
    co_await std::move(waiting);
    co_return received;
  }
  void answer(bool committed) {
    const std::lock_guard guard(lock_);
    committed_ = committed;
    answered_.notify_one();
  }

 private:
  std::mutex lock_;
  std::optional<message> next_;
  std::optional<bool> committed_;
  async_event sent_;
  std::condition_variable answered_;
};

batch_channel::message run_batches(execution& statement, graph_version_ptr base, batch_channel& channel) {
  const auto& session = statement.session;
  auto& c = session.call();
  try {
    const work_limit limit(std::chrono::steady_clock::now() + std::chrono::milliseconds(c.scope.deadline_ms()),
                           c.db.rt().stop_flag());
    const auto g = graph_query::memory_graph::fork(base->data);
    statement.commit_batch = [&](const graph_query::graph_changes& changes) {
      if (changes.empty()) return;
      auto batch = make_commit(base, g->checkpoint(), changes, session.commit_settings());
      base = batch.version;
      channel.commit(std::move(batch));
    };
    auto done = statement.run(*g, base->schema);
    if (!done) return {{}, done.error()};
    auto last = session.guarded(statement.request.text, query_phase::runtime, [&]() -> result<graph_commit> {
      return make_commit(base, g->checkpoint(), done->changes, session.commit_settings());
    });
    if (!last) return {{}, last.error()};
    return {std::move(*last), std::move(done->response)};
  } catch (const work_stopped&) {
    return {{}, failure(ec::deadline_exceeded)};
  } catch (const std::exception& error) {
    return {{}, failure::internal(error.what())};
  }
}

std::string batch_step(std::size_t number) { return "batch " + std::to_string(number); }

failure interrupted_before() { return failure(ec::conflict, "A request with this id ended before its last batch"); }

/// Its code must not promise that nothing was written.
failure after_batches(failure why, std::size_t committed) {
  if (committed == 0) return why;
  if (why.code == ec::transaction_conflict) why = failure(ec::conflict, "The graph was changed from outside");
  why.message += ". The first " + std::to_string(committed) + " batches were committed";
  const auto member = "\"batches_committed\":" + std::to_string(committed);
  why.details = "{" + member + (why.details.size() > 2 ? "," + why.details.substr(1) : "}");
  return why;
}

}  // namespace

reply<std::string> run_in_batches(graph_session& session, execution& statement) {
  const auto turn = co_await session.begin_write(true);
  if (!turn) co_return turn.error();
  auto earlier = co_await session.earlier_response();
  if (!earlier) co_return earlier.error();
  if (*earlier) co_return std::move(**earlier);
  std::size_t committed = 0;
  for (;; ++committed) {
    const auto step = batch_step(committed);
    earlier = co_await session.earlier_response(step);
    if (!earlier) co_return earlier.error();
    if (!*earlier) break;
  }
  if (committed > 0) co_return after_batches(interrupted_before(), committed);

  const auto channel = std::make_shared<batch_channel>();
  auto job = [&statement, base = turn->base.version, channel] {
    channel->send(run_batches(statement, base, *channel));
  };
  if (const auto queued = session.call().db.rt().submit(work_class::query, session.graph().owner(), std::move(job));
      !queued)
    co_return queued.error();

  std::optional<failure> refusal;
  auto next = co_await channel->receive();
  while (!next.response) {
    // The stamp is new each time, so a repeated request gets another one back.
    const auto receipt = std::to_string(next.commit.version->stamp);
    const auto step = batch_step(committed);
    const auto done = co_await session.commit(std::move(next.commit), nullptr, receipt, step);
    if (!done) {
      refusal = done.error();
    } else if (*done != receipt) {
      refusal = interrupted_before();
      ++committed;
    } else {
      ++committed;
    }
    channel->answer(!refusal);
    next = co_await channel->receive();
  }
  if (refusal) co_return after_batches(*refusal, committed);
  auto response = std::move(*next.response);
  if (response) response = co_await session.commit(std::move(next.commit), turn->lock, std::move(*response));
  if (!response) co_return after_batches(response.error(), committed);
  co_return response;
}

}  // namespace waggle::ops
