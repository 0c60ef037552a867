#pragma once
// The front ends' view of the actors: coroutines that ask and wait. One per node; any worker's session may call it.
#include <algorithm>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <limits>
#include <memory>
#include <unordered_map>

#include "actors/client/embedding_cache.hpp"
#include "actors/client/spread_access.hpp"
#include "actors/client/write_pressure.hpp"
#include "actors/protocol/call_context.hpp"
#include "actors/protocol/embedder.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/work_limit.hpp"
#include "storage/apply/fwd.hpp"
#include "storage/log/fwd.hpp"

namespace waggle {

class collection_reader;
class memory_budget;
class offload_access;
class snapshot_archive;
class tenant_graph;
class tenant_roll;
struct collection_config;
struct collection_summary;
struct deleted_collection;
struct directory_handle;
struct node_services;
struct write_command;

class database {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;

  /// `writes_high_water`: see write_pressure.
  database(node_services& node, const directory_handle& directory, tenant_roll& roll, embedder& providers,
           std::size_t writes_high_water);

  /// Before the first request, on a node that is one of a cluster.
  void reach_shards_by(spread_access& spread) { spread_ = &spread; }
  /// Before the first request.
  void reach_bucket_by(offload_access& offloads) { offloads_ = &offloads; }
  /// Before the first request.
  void archive_snapshots_in(snapshot_archive& archive) { archive_ = &archive; }
  /// Null without backup.enabled.
  snapshot_archive* archive() const { return archive_; }

  runtime& rt() const { return rt_; }
  const embedder& providers() const { return embeddings_; }
  bool all_speak(std::uint32_t version) const;
  memory_budget& memory() const;
  /// Refuses a setting, named `field`, that asks for more replicas than the tenant's data has.
  result<void> check_replicas(const call_context& scope, std::string_view field, std::size_t asked) const;
  /// Whether the entries of large work are to be small, because other tenants would wait for them.
  bool bounds_entries() const;
  std::size_t writes_in_flight() const { return pressure_->in_flight(); }
  std::uint64_t writes_stalled() const { return pressure_->stalled; }

  /// With `views` the shards are awake afterwards. It brings an offloaded collection back.
  reply<std::shared_ptr<const collection_reader>> open(call_context& scope, std::string name, bool views) {
    return open_for(scope, std::move(name), views ? access::views : access::points);
  }
  /// For its record, summary and snapshots, which need no bucket.
  reply<std::shared_ptr<const collection_reader>> open_catalog(call_context& scope, std::string name) {
    return open_for(scope, std::move(name), access::catalog);
  }
  reply<std::vector<collection_summary>> list(call_context& scope);
  /// All that can be restored, whatever the key's scope, in the order of their deletion.
  reply<std::vector<deleted_collection>> list_deleted(call_context& scope);
  /// The reader's summary. Like `list`, it resumes builds that a restart has interrupted.
  reply<collection_summary> summarize(call_context& scope, std::shared_ptr<const collection_reader> reader);
  /// `step` keeps the idempotency key of a request that makes a collection on its way apart from its main write's. `notes`: of
  /// the front end.
  reply<write_outcome> create(call_context& scope, collection_config config, std::string_view step = {}, std::string notes = {});
  /// A refused write is a failure; refused items are in the outcome. One of many points may first wait for builds (ADR 0039).
  reply<write_outcome> write(call_context& scope, std::string name, std::shared_ptr<write_command> command);
  /// The same in the tenant's own group, whoever asks, and a refusal of the log is an outcome.
  reply<write_outcome> submit(call_context& scope, std::string name, std::shared_ptr<write_command> command);
  /// FORBIDDEN for a key that is limited to collections.
  reply<std::shared_ptr<tenant_graph>> graph(call_context& scope);
  /// The graph's collection, which `open` and `write` do not find; it is written by `submit`.
  reply<std::shared_ptr<const collection_reader>> open_graph_points(call_context& scope, bool views);
  /// Writes of points wait for so long; 0: no longer. True when none is under way.
  reply<bool> hold(call_context& scope, std::string name, int ms);
  /// What the tenant holds and used, as of the last write. Wakes nobody.
  reply<tenant_record> account(call_context& scope);
  /// Begins to seal what is in memory. False: it goes on, after half of the request's time.
  reply<bool> flush(call_context& scope, std::string name);
  /// One vector per text, of `dimension` floats: computed in the tenant's queue, or asked of an endpoint.
  reply<std::vector<std::vector<float>>> embed(call_context& scope, std::string provider,
                                               std::vector<std::string> texts, std::size_t dimension, embedding_use use);
  /// The same at an endpoint, unmetered. `keep`: a retry of the request finds the vectors, until `forget_embeddings`.
  reply<embedder::vectors> embed_remotely(call_context& scope, const std::string& provider, std::span<const std::string> texts,
                                          const embedding_use& use, bool keep);
  void forget_embeddings(const call_context& scope) { kept_embeddings_.forget(scope.who().tenant(), scope.request_key()); }
  /// Whether a write with the request's idempotency key has been applied or refused for good.
  reply<bool> has_outcome(call_context& scope);
  /// One score per text. `reranker` is one that `providers().reranker` has returned.
  reply<std::vector<float>> rerank(call_context& scope, const std::string& reranker, std::string_view query,
                                   std::span<const std::string> texts);

  /// CPU work in the tenant's queue; `fn` returns result<T>. It stops at the deadline. What is not done in one turn of a
  /// worker, or needs the disk, begins again beside the workers, where the jobs of a tenant with long ones begin: so `fn` may run twice.
  template <class F>
  auto compute(call_context& scope, F fn) -> boost::asio::awaitable<std::invoke_result_t<F&>> {
    using reply = std::invoke_result_t<F&>;
    if (scope.reads_elsewhere()) {
      auto work = with_other_nodes(scope, std::move(fn));
      co_return co_await std::move(work);
    }
    bool stopped = false;
    const auto run_for = [&](std::int64_t most_us) -> reply {
      const auto left_us = std::int64_t{1000} * scope.deadline_ms();
      if (left_us <= 0) return failure(ec::deadline_exceeded);
      const auto until = std::chrono::steady_clock::now() + std::chrono::microseconds(std::min(left_us, most_us));
      try {
        const work_limit limit(until, rt_.stop_flag(), most_us != limits::job_turn_us_max);
        return fn();
      } catch (const work_stopped&) {
        stopped = true;
        return failure(rt_.stopping() ? ec::shutting_down : ec::deadline_exceeded);
      }
    };
    if (scope.input_bytes() <= large_input_bytes && !rt_.has_long_jobs(scope.who().tenant())) {
      auto one_turn = [&run_for] { return run_for(limits::job_turn_us_max); };
      auto done = co_await run_job(rt_, scope.who().tenant(), std::move(one_turn));
      if (scope.segments().met_damage()) co_return segment_reads::refusal();
      if (!stopped || scope.deadline_ms() <= 0) co_return done;
    }
    auto whole = [&run_for] { return run_for(std::numeric_limits<std::int64_t>::max()); };
    auto done = co_await run_in(rt_, work_class::query, scope.who().tenant(), std::move(whole));
    if (scope.segments().met_damage()) co_return segment_reads::refusal();
    co_return reply(std::move(done));
  }
  /// Reading the request's body; `fn` returns result<T>. A large one is read beside the workers, whose other requests would wait.
  template <class F>
  auto take_in(call_context& scope, F fn) -> boost::asio::awaitable<std::invoke_result_t<F&>> {
    if (scope.input_bytes() <= limits::body_bytes_on_worker_max) co_return fn();
    auto read = [&] {
      if (!scope.request_key().empty()) scope.fingerprint();  // that reads all of it, too
      return fn();
    };
    co_return co_await run_decoding(rt_, scope.who().tenant(), std::move(read));
  }
  /// Work that may read the disk, on the blocking pool; `fn` returns result<T>.
  template <class F>
  auto read_disk(call_context& scope, F fn) -> boost::asio::awaitable<std::invoke_result_t<F&>> {
    if (scope.reads_elsewhere()) return with_other_nodes(scope, std::move(fn));
    return run_blocking(rt_, scope.who().tenant(), std::move(fn));
  }

 private:
  enum class access : std::uint8_t { catalog, points, views };
  reply<std::shared_ptr<const collection_reader>> open_for(call_context& scope, std::string name, access wanted);
  reply<std::shared_ptr<const collection_reader>> open_offloaded(call_context& scope, std::string name, bool views,
                                                                 std::shared_ptr<const collection_reader> reader);
  /// In a fiber, which may wait for them.
  template <class F>
  auto with_other_nodes(call_context& scope, F fn) -> boost::asio::awaitable<std::invoke_result_t<F&>> {
    std::invoke_result_t<F&> done = failure(ec::internal_error);
    const std::function<void()> run = [&] { done = fn(); };
    const auto ran = co_await spread_->run_waiting(scope, run);
    if (!ran) co_return ran.error();
    if (scope.segments().met_damage()) co_return segment_reads::refusal();
    co_return done;
  }
  reply<write_outcome> send_write(call_context& scope, std::string name, std::shared_ptr<write_command> command);
  /// By its bare name, without waiting for a restore.
  reply<std::shared_ptr<const collection_reader>> open_as_is(call_context& scope, std::string name, bool views);
  // snapshot_steps.cpp
  /// For a command that creates or restores a snapshot.
  reply<write_outcome> submit_snapshot(call_context& scope, std::string name, std::shared_ptr<write_command> command);
  /// Repeats a command while another's task refuses it. Drives the steps of a fork, or of a committed write by filter.
  reply<write_outcome> submit_when_free(call_context& scope, std::string name, std::shared_ptr<write_command> command);
  /// Proposes steps until the collection's task has ended, or only `spare_ms` of the call are left.
  reply<void> finish_snapshot_task(call_context& scope, const std::string& name, int spare_ms);
  /// Its points are whole, now or in a held snapshot.
  bool is_readable(const collection_record& record) const;
  /// Waits until the reader shows no partly restored points.
  reply<std::shared_ptr<const collection_reader>> open_restored(call_context& scope, const std::string& name, bool views);
  /// When the room that it needs was promised to shards, they give it back.
  reply<write_outcome> submit_past_leases(call_context& scope, std::string name, std::shared_ptr<write_command> command);
  /// The bare name, when the key may use the collection. A key with a list of collections gets the name that the list knows, and so
  /// nothing else by an alias.
  reply<std::string> admit(call_context& scope, std::string name);
  boost::asio::awaitable<void> wait_for_builds(call_context& scope, std::string name);
  boost::asio::awaitable<void> resume_builds(call_context& scope, const collection_summary& of);
  template <class Reply, class Request>
  reply<Reply> ask_tenant(call_context& scope, Request request, int deadline_ms);
  template <class Reply, class Request>
  reply<Reply> ask_tenant(call_context& scope, Request request) {
    return ask_tenant<Reply>(scope, std::move(request), scope.deadline_ms());
  }

  node_services& node_;
  runtime& rt_;
  std::shared_ptr<const directory_handle> directory_;
  tenant_roll& roll_;
  embedder& embeddings_;
  embedding_cache kept_embeddings_;
  std::shared_ptr<write_pressure> pressure_;
  spread_access* spread_ = nullptr;
  offload_access* offloads_ = nullptr;
  snapshot_archive* archive_ = nullptr;
};

}  // namespace waggle
