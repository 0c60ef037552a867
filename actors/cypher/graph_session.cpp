#include "actors/cypher/graph_session.hpp"

#include "actors/client/refusal.hpp"
#include "actors/operations/write_support.hpp"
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

failure still_loading() { return failure(ec::deadline_exceeded, "The graph is still being loaded; retry"); }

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
    : check([&g, also = session.limits().watch,
             bytes_max = std::max<std::size_t>(g.memory_bytes(), session.graph().node_memory_bytes() / 2)] {
        if (g.memory_bytes() > bytes_max)
          graph_query::fail(graph_query::errors::out_of_memory,
                            "The graph would take more than half of the node's memory budget");
        (*also)();
      }),
      limits(session.limits()) {
  limits.watch = &check;
}

void graph_session::work_watch::check_stop() const {
  if (stopped || (watcher && watcher->stopped()))
    graph_query::fail(graph_query::errors::terminated, "The statement was stopped");
}

graph_session::graph_session(context& c, std::shared_ptr<tenant_graph> graph) : call_(&c), graph_(std::move(graph)) {
  watch_->watcher = c.scope.watcher();
  watch_->poll = [&watch = *watch_, &writers = graph_->writers] {
    // A short statement ends by itself, so what a client pipelines before a RESET does not depend on timing.
    constexpr std::uint64_t polls_of_short_work = 64;
    if (++watch.polls > polls_of_short_work) watch.check_stop();
    if (watch.yielding_lock && system_clock().steady_us() >= watch.yields_at_us && writers.has_waiters())
      std::exchange(watch.yielding_lock, nullptr)->release();
  };
}

std::string_view graph_session::key_id() const {
  return call_->who ? std::string_view(call_->who->key_id) : std::string_view();
}

reply<graph_session> graph_session::open(context& c) {
  auto graph = co_await c.db.graph(c.scope);
  if (!graph) co_return graph.error();
  co_return graph_session(c, std::move(*graph));
}

graph_query::budget_limits graph_session::limits() const {
  return {.memory_bytes = std::min<std::size_t>(call_->config.graph.query_bytes_max, graph_->node_memory_bytes() / 4),
          .watch = &watch_->poll};
}

commit_options graph_session::commit_settings() const {
  // An entry is applied at once, and the other tenants of its replication group wait meanwhile.
  constexpr std::size_t shared_entities_max = 100'000;
  const auto& defaults = call_->config.collections;
  return {call_->config.limits.payload_bytes_max,
          {defaults.hnsw_m, defaults.hnsw_ef_construction, defaults.hnsw_ef_search},
          call_->config.cluster.enabled ? shared_entities_max : SIZE_MAX};
}

reply<graph_version_ptr> graph_session::load(writer_lock::permit loading, const graph_size& size) {
  // The load goes on after the request's deadline, and holds the permit until it ends.
  const auto loaded = std::make_shared<answers<graph_version_ptr>>(1);
  auto work = [graph = graph_, loading = std::move(loading), size] { return graph->load(size); };
  job_detail::answering job{std::move(work), owed_answer<graph_version_ptr>(loaded, 0, ec::shutting_down)};
  if (const auto queued = call_->db.rt().submit(work_class::query, graph_->owner(), std::move(job)); !queued)
    co_return queued.error();
  co_await completion::wait(loaded, call_->scope.deadline_ms());
  auto version = loaded->take_one(ec::deadline_exceeded);
  if (!version && version.error().code == ec::deadline_exceeded) co_return still_loading();
  co_return version;
}

reply<graph_version_ptr> graph_session::committed() {
  if (auto known = graph_->committed()) co_return known;
  const auto loading = co_await graph_->loaders.acquire(call_->scope.deadline_ms());
  if (!loading) co_return still_loading();
  const auto account = co_await call_->db.account(call_->scope);
  if (!account) co_return account.error();
  if (auto known = graph_->committed()) co_return known;
  while (true) {
    auto loaded = co_await load(loading, account->now.graph);
    if (loaded || loaded.error().reason != failure_reason::snapshot_task_running || call_->scope.deadline_ms() == 0)
      co_return loaded;
    co_await sleep_for(std::chrono::milliseconds(20));
  }
}

reply<std::string> graph_session::read(const reader& read) {
  // A conflict says that an embedding of that version has left the store.
  constexpr int attempts_max = 3;
  for (int attempt = 1;; ++attempt) {
    const auto version = co_await committed();
    if (!version) co_return version.error();
    const auto work = [&] { return read(*version); };
    auto response = co_await compute({}, query_phase::runtime, work);
    if (response || response.error().code != ec::transaction_conflict || attempt == attempts_max) co_return response;
  }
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
  if (outcome->reason == failure_reason::stale_graph_commit || (outcome->quota && outcome->quota->leased))
    co_return failure(ec::transaction_conflict);
  if (code != ec::ok) co_return refusal_of(*outcome);
  if (outcome->repeated) co_return repeated_response(std::move(*outcome));
  for (const auto& [owner, content] : what.embeddings) graph_->leave_to_store(owner, content.as_embedding());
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

reply<void> graph_session::erase_graph() {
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
