// How a session's transactions get into a serial order. A short statement runs under the writer lock. Whatever takes
// longer runs beside the others, and is checked against their commits before its own.
#include <utility>

#include "actors/cypher/graph_session.hpp"
#include "graph_query/store/rebase.hpp"
#include "storage/graph/commit.hpp"

namespace waggle::ops {
namespace {

constexpr int write_attempts_max = 8;

bool has_rewrite(const graph_version& version) { return version.schema->pending.has_value(); }

/// Of a run that is discarded, so that it leaves no gap if nobody has taken ids since.
void return_new_ids(const uncommitted_work& work) {
  const auto discarded = graph_query::memory_graph::fork(work.data);
  for (const auto kind : {graph_query::entity_kind::node, graph_query::entity_kind::relationship}) {
    const auto& ids = kind == graph_query::entity_kind::node ? work.changes.nodes : work.changes.relationships;
    if (ids.empty()) continue;
    auto first = ids.back() + 1;
    for (auto id = ids.rbegin(); id != ids.rend() && *id == first - 1 && *id >= work.base->data->next_id(kind); ++id)
      --first;
    discarded->return_ids(kind, first, ids.back() + 1);
  }
}

}  // namespace

struct graph_session::prepared_write {
  /// None if nothing was changed, or the lock was given up.
  std::optional<graph_commit> commit;
  uncommitted_work work;
  std::string response;
};

result<graph_commit> rebased_commit(const graph_session& session, const uncommitted_work& work,
                                    const graph_version_ptr& newest) {
  if (newest->stamp == work.base->stamp)
    return make_commit(work.base, work.data, work.changes, session.commit_settings());
  auto merged = graph_query::rebase({*work.base->data, *work.data, work.changes, work.reads}, newest->data);
  if (!merged) return failure(ec::transaction_conflict);
  return make_commit(newest, std::move(merged), work.changes, session.commit_settings());
}

result<void> graph_session::run_edit(const editor& edit, const write_turn& turn, bool keeps_lock,
                                     std::optional<prepared_write>& out) const {
  auto& done = out.emplace();
  done.work.base = turn.base.version;
  auto& work = done.work;
  std::shared_ptr after = graph_query::memory_graph::fork(work.base->data);
  const growth_limit growth(*this, *after);
  const graph_query::budget allowance(growth.limits);
  watch_->yielding_lock = keeps_lock ? nullptr : turn.lock.get();
  auto edited = edit(*after, work.reads, *work.base);
  watch_->yielding_lock = nullptr;
  if (!edited) return edited.error();
  work.data = std::move(after);
  work.changes = std::move(edited->changes);
  done.response = std::move(edited->response);
  // Under the lock, nobody will ask for them. Freeing them is cheaper now than after the commit.
  if (!turn.lock->is_released()) work.reads = {};
  try {
    growth.check();
    if (!work.changes.empty() && !turn.lock->is_released())
      done.commit = rebased_commit(*this, work, work.base).value();
  } catch (...) {
    return_new_ids(work);
    throw;
  }
  return {};
}

reply<std::string> graph_session::write_once(const editor& edit, bool settled, bool keeps_lock) {
  constexpr std::int64_t exclusive_us = 20'000;
  auto turn = co_await begin_write(settled);
  if (!turn) co_return turn.error();
  watch_->yields_at_us = system_clock().steady_us() + exclusive_us;
  std::optional<prepared_write> done;
  const auto job = [&] { return run_edit(edit, *turn, keeps_lock, done); };
  const auto ran = co_await compute({}, query_phase::runtime, job);
  watch_->yielding_lock = nullptr;
  if (ran && done->commit) {
    auto response = co_await commit(std::move(*done->commit), std::move(turn->lock), std::move(done->response));
    if (!response && response.error().code == ec::quota_exceeded) return_new_ids(done->work);
    co_return response;
  }

  // A result or an error may show what is only proposed, or what this request itself has written the first time.
  turn->lock.reset();
  if (!ran && ran.error().code == ec::deadline_exceeded) co_return ran.error();
  if (const auto durable = co_await wait_until_committed(turn->base); !durable) co_return durable.error();
  if (!ran) co_return ran.error();
  if (!done->work.changes.empty()) {
    const committer make = [&](const graph_version_ptr& newest) { return rebased_commit(*this, done->work, newest); };
    co_return co_await commit_on_newest(make, std::move(done->response));
  }
  auto earlier = co_await earlier_response();
  if (!earlier) co_return earlier.error();
  co_return std::move(*earlier).value_or(std::move(done->response));
}

reply<std::string> graph_session::write(const editor& edit) {
  const auto allowed_ms = call_->scope.deadline_ms();
  for (int attempt = 1;; ++attempt) {
    // A statement that keeps losing to shorter ones makes them wait.
    const bool keeps_lock = attempt > 2 || (attempt == 2 && 3 * call_->scope.deadline_ms() < 2 * allowed_ms);
    auto response = co_await write_once(edit, attempt > 1, keeps_lock);
    if (response || info(response.error().code).http_status >= 500) co_return response;
    if (response.error().code == ec::transaction_conflict && attempt < write_attempts_max) continue;
    // A refusal says that nothing was written, but it may be due to what this request wrote the first time.
    auto earlier = co_await earlier_response();
    if (!earlier) co_return earlier.error();
    if (*earlier) co_return std::move(**earlier);
    co_return response;
  }
}

reply<std::string> graph_session::commit_on_newest(const committer& make, std::string response) {
  for (int attempt = 1;; ++attempt) {
    auto turn = co_await begin_write(attempt > 1);
    if (!turn) co_return turn.error();
    const auto job = [&] { return make(turn->base.version); };
    auto what = co_await compute({}, query_phase::runtime, job);
    if (!what) {
      // Whoever retries is to find what it has lost to.
      turn->lock.reset();
      const auto durable = co_await wait_until_committed(turn->base);
      if (!durable && durable.error().code == ec::transaction_conflict && attempt < write_attempts_max) continue;
      co_return what.error();
    }
    auto done = co_await commit(std::move(*what), std::move(turn->lock), response);
    if (done || done.error().code != ec::transaction_conflict || attempt == write_attempts_max) co_return done;
  }
}

boost::asio::awaitable<bool> graph_session::rewrite_step(bool (*is_due)(const graph_version&)) {
  if (const auto now = graph_->committed(); now && !is_due(*now)) co_return false;
  auto turn = co_await begin_write(true);
  if (!turn || !is_due(*turn->base.version)) co_return false;
  const auto job = [&]() -> result<graph_commit> { return make_rewrite_step(turn->base.version, commit_settings()); };
  auto next = co_await compute({}, query_phase::runtime, job);
  if (!next) co_return false;
  const auto step = "rewrite " + std::to_string(next->version->stamp);
  std::string no_response;
  const auto done = co_await commit(std::move(*next), std::move(turn->lock), no_response, step);
  co_return done.has_value();
}

boost::asio::awaitable<void> graph_session::finish_rewrite() {
  // The index exists, and the request is to say so before its deadline.
  const auto spare_ms = call_->scope.deadline_ms() / 4;
  for (bool goes_on = true; goes_on && call_->scope.deadline_ms() > spare_ms;)
    goes_on = co_await rewrite_step(has_rewrite);
}

}  // namespace waggle::ops
