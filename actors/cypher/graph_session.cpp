#include "actors/cypher/graph_session.hpp"

#include "actors/client/refusal.hpp"
#include "actors/operations/write_support.hpp"
#include "actors/protocol/peer_headers.hpp"
#include "actors/protocol/write_command.hpp"
#include "actors/runtime/spare_memory.hpp"
#include "storage/apply/graph_header.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/graph/commit.hpp"

namespace waggle::ops {
namespace {

/// It goes into the log, and stays in the window of remembered requests.
constexpr std::size_t kept_response_bytes_max = 16 << 10;

result<std::string> repeated_response(write_outcome outcome) {
  if (!outcome.message.empty()) return std::move(outcome.message);
  return failure(ec::conflict, "A request with this id has committed before; its result was too large to be kept",
                 R"({"committed":true})");
}

failure waited_too_long() {
  return failure(ec::deadline_exceeded, "The deadline passed while waiting for other writers of the graph");
}

void note_graph_quotas(call_context& scope, const graph_commit& what, const write_outcome& outcome) {
  if (outcome.quota) scope.saw_quota(outcome.quota->type, false);
  if (outcome.code != ec::ok || outcome.repeated) return;
  const auto grew = [&what](graph_query::entity_kind kind) {
    return what.version->data->count(kind) > what.base->data->count(kind);
  };
  if (grew(graph_query::entity_kind::node)) scope.saw_quota(quota_type::node_count, true);
  if (grew(graph_query::entity_kind::relationship)) scope.saw_quota(quota_type::relationship_count, true);
  if (outcome.bytes_added > 0) scope.saw_quota(quota_type::storage, true);
}

/// Settles a proposed version however its request ends, so that no writer waits for it for ever.
class proposal {
 public:
  proposal(tenant_graph& graph, const graph_version& version) : graph_(graph), version_(version) {}
  ~proposal() { graph_.settle(version_, in_doubt); }
  proposal(const proposal&) = delete;
  proposal& operator=(const proposal&) = delete;

  bool in_doubt = true;

 private:
  tenant_graph& graph_;
  const graph_version& version_;
};

}  // namespace

growth_limit::growth_limit(const graph_session& session, const graph_query::memory_graph& g)
    : check([&g, bytes_max = std::max<std::size_t>(g.memory_bytes(), session.graph().node_memory_bytes() / 2)] {
        if (g.memory_bytes() > bytes_max)
          graph_query::fail(graph_query::errors::out_of_memory,
                            "The graph would take more than half of the node's memory budget");
      }),
      limits(session.limits()) {
  limits.watch = &check;
}

reply<graph_session> graph_session::open(context& c) {
  auto graph = co_await c.db.graph(c.scope);
  if (!graph) co_return graph.error();
  co_return graph_session(c, std::move(*graph));
}

graph_query::budget_limits graph_session::limits() const {
  return {.memory_bytes = std::min<std::size_t>(call_->config.graph.query_bytes_max, graph_->node_memory_bytes() / 4)};
}

commit_options graph_session::commit_settings() const {
  // An entry is applied at once, and the other tenants of its replication group wait meanwhile.
  constexpr std::size_t shared_entities_max = 100'000;
  const auto& defaults = call_->config.collections;
  return {call_->config.limits.payload_bytes_max,
          {defaults.hnsw_m, defaults.hnsw_ef_construction, defaults.hnsw_ef_search},
          call_->config.cluster.enabled ? shared_entities_max : SIZE_MAX};
}

reply<graph_version_ptr> graph_session::committed() {
  if (auto known = graph_->committed()) co_return known;
  const auto loading = co_await graph_->loaders.acquire(call_->scope.deadline_ms());
  if (!loading) co_return failure(ec::deadline_exceeded, "The graph is still being loaded; retry");
  const auto account = co_await call_->db.account(call_->scope);
  if (!account) co_return account.error();
  if (auto known = graph_->committed()) co_return known;
  auto load = [this, &account] { return graph_->load(account->now.graph); };
  while (true) {
    auto loaded = co_await run_in(call_->db.rt(), work_class::query, graph_->owner(), load);
    if (loaded || loaded.error().message != snapshot_task_running || call_->scope.deadline_ms() == 0) co_return loaded;
    co_await sleep_for(std::chrono::milliseconds(20));
  }
}

reply<std::string> graph_session::read(const reader& read) {
  const auto version = co_await committed();
  if (!version) co_return version.error();
  const auto work = [&] { return read(*version); };
  co_return co_await compute({}, query_phase::runtime, work);
}

reply<void> graph_session::wait_until_committed(const tenant_graph::newest& head) {
  using fate = version_chain::fate;
  if (!head.fate) co_return result<void>();
  auto waiting = graph_->settled.wait([&] { return graph_->fate_of(head) != fate::proposed; },
                                      std::chrono::milliseconds(call_->scope.deadline_ms()));
  if (!co_await std::move(waiting)) co_return waited_too_long();
  if (graph_->fate_of(head) == fate::abandoned) co_return failure(ec::transaction_conflict);
  co_return result<void>();
}

reply<write_turn> graph_session::begin_write(bool settled) {
  if (auto known = all_know_newest_operations(*call_, peer_wire::graph_since); !known) co_return known.error();
  if (!graph_->transactions.empty()) co_await graph_->transactions.end_revoked(true);
  write_turn turn;
  turn.lock = co_await graph_->writers.acquire(call_->scope.deadline_ms());
  if (!turn.lock) co_return waited_too_long();
  turn.base = graph_->head();
  while (settled && turn.base.fate) {
    const auto waited = co_await wait_until_committed(turn.base);
    if (!waited && waited.error().code != ec::transaction_conflict) co_return waited.error();
    turn.base = graph_->head();
  }
  if (turn.base.version) co_return turn;
  auto loaded = co_await committed();
  if (!loaded) co_return loaded.error();
  turn.base.version = std::move(*loaded);
  co_return turn;
}

reply<void> graph_session::create_collection() {
  const auto found = co_await call_->db.open_graph_points(call_->scope, false);
  if (found) co_return result<void>();
  if (found.error().code != ec::collection_not_found) co_return found.error();
  // Without the request's key: after the graph was deleted, a repetition has to create it again.
  call_context own(call_->scope.who(), call_->scope.deadline_us());
  auto config = graph_collection_config();
  const auto made = co_await call_->db.create(own, std::move(config));
  if (!made && made.error().code != ec::collection_already_exists) co_return made.error();
  co_return result<void>();
}

reply<std::string> graph_session::commit(graph_commit what, writer_lock::permit lock, std::string response,
                                         std::string_view step) {
  // A larger entry is encoded on another thread, where the next one could overtake it.
  constexpr std::size_t pipelined_bytes_max = 256 << 10;
  if (what.base->stamp == 0)
    if (const auto made = co_await create_collection(); !made) co_return made.error();
  auto command = command_of(*call_, step);
  command->ops = std::move(what.ops);
  command->limits = call_->scope.limits();
  command->large = what.bytes > pipelined_bytes_max;
  if (command->large) pause_keeping_pages();
  if (lock && !command->large) command->on_proposed = [lock] { lock->release(); };
  if (!command->request_key.empty() && response.size() <= kept_response_bytes_max)
    std::get<commit_graph_op>(command->ops.front()).response = response;

  if (const auto room = graph_->propose(*what.base, what.version); !room) co_return room.error();
  result<write_outcome> outcome = failure(ec::internal_error);
  {
    proposal pending(*graph_, *what.version);
    std::string name(graph_collection_name);
    outcome = co_await call_->db.submit(call_->scope, std::move(name), std::move(command));
    pending.in_doubt =
        outcome ? outcome->code == ec::ok && !outcome->repeated : info(outcome.error().code).http_status >= 500;
  }
  if (lock) lock->release();

  const auto code = outcome ? outcome->code : outcome.error().code;
  if (code == ec::collection_not_found) co_return failure(ec::transaction_conflict);
  if (!outcome) co_return outcome.error();
  note_graph_quotas(call_->scope, what, *outcome);
  if ((code == ec::not_ready && outcome->message == stale_graph_commit) || (outcome->quota && outcome->quota->leased))
    co_return failure(ec::transaction_conflict);
  if (code != ec::ok) co_return refusal_of(*outcome);
  if (outcome->repeated) co_return repeated_response(std::move(*outcome));
  co_return response;
}

reply<std::optional<std::string>> graph_session::earlier_response(std::string_view step) {
  if (call_->scope.request_key().empty()) co_return std::optional<std::string>();
  const auto key = command_of(*call_, step)->request_key;
  auto look = [this, &key] { return graph_->remembered(key); };
  auto found = co_await run_blocking(call_->db.rt(), std::move(look));
  if (!found) co_return found.error();
  if (!*found || (*found)->outcome.code != ec::ok) co_return std::optional<std::string>();
  if ((*found)->fingerprint != call_->scope.fingerprint())
    co_return failure(ec::conflict, "This request id was used for another request");
  auto response = repeated_response(std::move((*found)->outcome));
  if (!response) co_return response.error();
  co_return std::optional(std::move(*response));
}

reply<bool> graph_session::has_committed_for_good() {
  if (call_->scope.request_key().empty()) co_return false;
  // For a collection that does not exist, the tenant logs an empty entry under the key, which has the first outcome.
  std::string no_collection;
  const auto outcome = co_await call_->db.submit(call_->scope, std::move(no_collection), command_of(*call_));
  if (!outcome && outcome.error().code != ec::collection_not_found) co_return outcome.error();
  co_return outcome.has_value();
}

reply<std::string> graph_session::write_once(const editor& edit, bool settled) {
  struct prepared {
    std::optional<graph_commit> commit;
    std::string response;
  };
  auto turn = co_await begin_write(settled);
  if (!turn) co_return turn.error();
  const auto& base = turn->base.version;
  const auto work = [&]() -> result<prepared> {
    std::shared_ptr after = graph_query::memory_graph::fork(base->data);
    const growth_limit growth(*this, *after);
    const graph_query::budget allowance(growth.limits);
    auto edited = edit(*after, *base);
    if (!edited) return edited.error();
    growth.check();
    if (edited->changes.empty()) return prepared{std::nullopt, std::move(edited->response)};
    return prepared{make_commit(base, std::move(after), edited->changes, commit_settings()),
                    std::move(edited->response)};
  };
  auto done = co_await compute({}, query_phase::runtime, work);
  if (done && done->commit)
    co_return co_await commit(std::move(*done->commit), std::move(turn->lock), std::move(done->response));

  // A result or an error may show what is only proposed, or what this request itself has written the first time.
  turn->lock.reset();
  if (!done && done.error().code == ec::deadline_exceeded) co_return done.error();
  if (const auto durable = co_await wait_until_committed(turn->base); !durable) co_return durable.error();
  if (!done) co_return done.error();
  auto earlier = co_await earlier_response();
  if (!earlier) co_return earlier.error();
  co_return std::move(*earlier).value_or(std::move(done->response));
}

reply<std::string> graph_session::write(const editor& edit, bool settled) {
  constexpr int attempts_max = 8;
  for (int attempt = 1;; ++attempt) {
    auto response = co_await write_once(edit, settled || attempt > 1);
    if (response || info(response.error().code).http_status >= 500) co_return response;
    if (response.error().code == ec::transaction_conflict && attempt < attempts_max) continue;
    // A refusal says that nothing was written, but it may be due to what this request wrote the first time.
    auto earlier = co_await earlier_response();
    if (!earlier) co_return earlier.error();
    if (*earlier) co_return std::move(**earlier);
    co_return response;
  }
}

boost::asio::awaitable<void> graph_session::finish_rewrite() {
  // The index exists, and the request is to say so before its deadline.
  const auto spare_ms = call_->scope.deadline_ms() / 4;
  while (call_->scope.deadline_ms() > spare_ms) {
    if (const auto now = graph_->committed(); now && !now->schema->pending) co_return;
    auto turn = co_await begin_write(true);
    if (!turn || !turn->base.version->schema->pending) co_return;
    const auto work = [&]() -> result<graph_commit> {
      return make_rewrite_step(turn->base.version, commit_settings());
    };
    auto next = co_await compute({}, query_phase::runtime, work);
    if (!next) co_return;
    const auto step = "rewrite " + std::to_string(next->version->stamp);
    std::string no_response;
    if (const auto done = co_await commit(std::move(*next), std::move(turn->lock), no_response, step); !done) co_return;
  }
}

reply<void> graph_session::erase_graph() {
  co_await graph_->transactions.end_revoked(true);
  const auto lock = co_await graph_->writers.acquire(call_->scope.deadline_ms());
  if (!lock) co_return waited_too_long();
  auto command = command_of(*call_, delete_collection_op{});
  std::string name(graph_collection_name);
  const auto outcome = co_await call_->db.submit(call_->scope, std::move(name), std::move(command));
  graph_->committed();  // frees the old version
  const auto code = outcome ? outcome->code : outcome.error().code;
  if (code == ec::ok || code == ec::collection_not_found) co_return result<void>();
  co_return outcome ? refusal_of(*outcome) : outcome.error();
}

}  // namespace waggle::ops
