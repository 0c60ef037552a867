// `CALL { } IN TRANSACTIONS`. Each batch runs on the newest committed version, and is checked against other writers
// before its commit. The statement pauses whenever it needs the request's coroutine.
#include <algorithm>
#include <optional>

#include "actors/cypher/paused_thread.hpp"
#include "actors/cypher/statements.hpp"
#include "storage/graph/commit.hpp"

namespace waggle::ops {
namespace {

namespace gq = graph_query;

/// Ends the statement from inside its run.
struct batch_refused : std::exception {};

std::string batch_step(std::size_t number) { return "batch " + std::to_string(number); }

failure interrupted_before() { return failure(ec::conflict, "A request with this id ended before its last batch"); }

/// Its code must not promise that nothing was written.
failure after_batches(failure why, std::size_t committed) {
  if (committed == 0) return why;
  if (why.code == ec::transaction_conflict) why = failure(ec::conflict, "The graph was changed from outside");
  why.message += committed == 1 ? ". The first batch was committed"
                                : ". The first " + std::to_string(committed) + " batches were committed";
  const auto member = "\"batches_committed\":" + std::to_string(committed);
  why.details = "{" + member + (why.details.size() > 2 ? "," + why.details.substr(1) : "}");
  return why;
}

/// Values in the statement's rows hold tokens, so those that a batch has added must keep their numbers.
bool keeps_tokens(const uncommitted_work& work, const gq::graph& merged) {
  for (auto t = work.base->data->token_count(); t < work.data->token_count(); ++t)
    if (t >= merged.token_count() || merged.token_name(t) != work.data->token_name(t)) return false;
  return true;
}

/// Whether a statement that began on `first` can go on in `newer`, with its plan and the ids in its rows.
bool can_go_on(const graph_version& first, const graph_version& newer) {
  const auto is_kept = [&newer](const gq::index_definition* index) {
    const auto* found = newer.data->find_index(index->name);
    return found && *found == *index;
  };
  return newer.data->is_related_to(*first.data) &&
         (newer.schema == first.schema || std::ranges::all_of(first.data->indexes(), is_kept));
}

/// The statement's thread and the coroutine take turns, so they share the members without a lock.
class batch_run {
 public:
  batch_run(graph_session& session, execution& statement, graph_version_ptr first)
      : session_(session),
        statement_(statement),
        first_(std::move(first)),
        work_{first_},
        graph_(gq::memory_graph::fork(first_->data)),
        memory_(session.graph().node_memory(), session.graph().pending_bytes) {}

  reply<std::string> to_end() {
    while (true) {
      auto resume = [this]() -> result<bool> { return thread_.resume(); };
      const auto has_ended =
          co_await run_in(session_.call().db.rt(), work_class::query, session_.graph().owner(), resume);
      if (!has_ended) co_return after_batches(has_ended.error(), committed_);
      if (*has_ended) break;
      answer_ = co_await serve();
    }
    turn_.lock.reset();
    if (refusal_) response_ = *refusal_;
    if (response_) {
      // It commits even nothing, so that a repetition of the request finds the response.
      const graph_session::committer make = [this](const graph_version_ptr& newest) {
        if (work_.changes.empty()) return rebased_commit(session_, {newest, newest->data}, newest);
        return rebased_commit(session_, work_, newest);
      };
      response_ = co_await session_.commit_on_newest(make, std::move(*response_));
    }
    if (!response_) co_return after_batches(response_.error(), committed_);
    co_return std::move(response_);
  }

 private:
  // ---- the coroutine's side

  /// The statement can run far longer than a request is otherwise trusted, or waited for.
  reply<void> may_go_on() {
    constexpr std::int64_t recheck_us = 1'000'000;
    if (session_.graph().interruptions() != interruptions_)
      co_return failure(ec::conflict, "The tenant is being moved");
    const auto now_us = system_clock().steady_us();
    if (!statement_.request.is_revoked || now_us - checked_us_ < recheck_us) co_return result<void>();
    checked_us_ = now_us;
    const bool is_revoked = co_await statement_.request.is_revoked();
    if (is_revoked) co_return failure(ec::forbidden, "The key was revoked, or its tenant suspended");
    co_return result<void>();
  }

  /// Commits the batch if there is one, or else takes the writer lock.
  reply<void> serve() {
    if (!batch_) {
      if (const auto allowed = co_await may_go_on(); !allowed) co_return allowed;
      auto turn = co_await session_.begin_write(conflicts_ > 0);
      if (!turn) co_return turn.error();
      turn_ = std::move(*turn);
      co_return result<void>();
    }
    // The stamp is new each time, so a repeated request gets another one back.
    const auto receipt = std::to_string(batch_->version->stamp);
    const auto step = batch_step(committed_);
    auto batch = std::move(*batch_);
    batch_.reset();
    const auto done = co_await session_.commit(std::move(batch), std::move(turn_.lock), receipt, step);
    if (!done) co_return done.error();
    ++committed_;
    if (*done != receipt) co_return interrupted_before();
    co_return result<void>();
  }

  // ---- the statement's side

  void run() noexcept {
    try {
      limit_work();
      statement_.reads = &work_.reads;
      statement_.batches = {[this] { begin_batch(); },
                            [this](const gq::graph_changes& changes) { return commit_batch(changes); }};
      auto done = statement_.run(*graph_, first_->schema);
      if (done) {
        work_.data = graph_->checkpoint();
        work_.changes = std::move(done->changes);
        response_ = std::move(done->response);
      } else {
        response_ = done.error();
      }
    } catch (const work_stopped&) {
      response_ = failure(ec::deadline_exceeded);
    } catch (const std::exception& error) {
      response_ = failure::internal(error.what());
    }
    limit_.reset();
  }

  void limit_work() {
    auto& c = session_.call();
    limit_.emplace(std::chrono::steady_clock::now() + std::chrono::milliseconds(c.scope.deadline_ms()),
                   c.db.rt().stop_flag());
  }

  [[noreturn]] void refuse(failure why) {
    refusal_ = std::move(why);
    throw batch_refused();
  }

  /// Lets the coroutine `serve`. False for a conflict.
  bool ask() {
    constexpr std::size_t stack_bytes = 1 << 20;
    const auto bytes = stack_bytes + gq::budget::bytes_in_use();
    if (committed_ > 0) memory_.resize(bytes);
    if (const auto room = memory_.try_resize(bytes); !room) refuse(room.error());
    thread_.pause();
    if (!answer_ && answer_.error().code != ec::transaction_conflict) refuse(answer_.error());
    return answer_.has_value();
  }

  void start_from(graph_version_ptr version) {
    if (!can_go_on(*first_, *version)) refuse(failure(ec::transaction_conflict));
    graph_->become(*version->data);
    work_ = {std::move(version)};
    if (!statement_.request.renew_deadline) return;
    statement_.request.renew_deadline();
    limit_work();
  }

  void begin_batch() {
    // A batch that keeps losing to other writers makes them wait.
    constexpr int optimistic_attempts = 2;
    session_.check_stop();
    // The lock is still held if the batch before has failed under ON ERROR.
    if (std::exchange(turn_.lock, nullptr)) conflicts_ = 0;
    if (conflicts_ >= optimistic_attempts && ask()) return start_from(turn_.base.version);
    auto newest = session_.graph().committed();
    start_from(newest ? std::move(newest) : work_.base);
  }

  bool commit_batch(const gq::graph_changes& changes) {
    constexpr int attempts_max = 8;
    const bool is_done = changes.empty() || try_commit(changes);
    turn_.lock.reset();
    conflicts_ = is_done ? 0 : conflicts_ + 1;
    if (conflicts_ == attempts_max) refuse(failure(ec::transaction_conflict));
    return is_done;
  }

  bool try_commit(const gq::graph_changes& changes) {
    work_.data = graph_->checkpoint();
    work_.changes = changes;
    if (!turn_.lock && !ask()) return false;
    auto batch = rebased_commit(session_, work_, turn_.base.version);
    if (!batch || !keeps_tokens(work_, *batch->version->data)) return false;
    auto version = batch->version;
    batch_ = std::move(*batch);
    if (!ask()) return false;
    start_from(std::move(version));
    return true;
  }

  graph_session& session_;
  execution& statement_;
  graph_version_ptr first_;
  uncommitted_work work_;
  std::unique_ptr<gq::memory_graph> graph_;
  pending_memory memory_;
  std::optional<work_limit> limit_;
  write_turn turn_;
  std::optional<graph_commit> batch_;
  result<void> answer_;
  std::uint64_t interruptions_ = session_.graph().interruptions();
  std::int64_t checked_us_ = system_clock().steady_us();
  int conflicts_ = 0;
  std::size_t committed_ = 0;
  std::optional<failure> refusal_;
  result<std::string> response_ = std::string();
  /// It ends before the members that it uses.
  paused_thread thread_{[this] { run(); }};
};

}  // namespace

reply<std::string> run_in_batches(graph_session& session, execution& statement) {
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
  auto first = co_await session.committed();
  if (!first) co_return first.error();
  batch_run batches(session, statement, std::move(*first));
  co_return co_await batches.to_end();
}

}  // namespace waggle::ops
