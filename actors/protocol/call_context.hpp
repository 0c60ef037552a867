#pragma once
// One call on its way to the actors, whichever protocol it came by: who asks, by when, within which limits, and what it
// has touched. Lives in the caller's coroutine; that coroutine's thread, and the jobs that it awaits.
#include <algorithm>
#include <array>
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <optional>
#include <string>

#include "auth/principal.hpp"
#include "auth/rate_windows.hpp"
#include "base/names.hpp"
#include "base/tenant_context.hpp"
#include "storage/apply/quota_refusal.hpp"
#include "storage/log/quota_limits.hpp"
#include "storage/model_usage.hpp"
#include "storage/segment/segment_reads.hpp"

namespace waggle {

struct write_concern {
  bool all = false;        ///< on every node that answers
  std::size_t copies = 0;  ///< on so many; 0: a majority will do
  bool more_than_majority() const { return all || copies > 1; }
};

/// The staleness bound of an eventually consistent read.
inline constexpr std::int64_t any_age_ms = std::int64_t{1} << 52;

/// What a request does, for keys that are limited to some collections.
struct scoped_access {
  const std::vector<collection_scope>* scopes = nullptr;  ///< null: no limit
  char permission_class = 'P';
  std::string_view function;
  bool read_write_manages_collections = true;
};

constexpr std::size_t quota_types = 7;
/// What was decided about a tenant's growth, by quota_type.
struct quota_decisions {
  std::array<std::uint32_t, quota_types> allowed{};
  std::array<std::uint32_t, quota_types> refused{};
  bool operator==(const quota_decisions&) const = default;
};

/// Whoever waits for long work and wants to know how far it is, or no longer wants it. Outlives the request.
class work_watcher {
 public:
  /// On the handler's executor.
  virtual void reached(std::size_t part, std::size_t parts) = 0;
  /// Any thread. What is under way ends at its next step; what was written stays.
  void stop() { stopped_ = true; }
  bool stopped() const { return stopped_; }

 protected:
  ~work_watcher() = default;

 private:
  std::atomic<bool> stopped_{false};
};

/// The node's own calls use this class as it is. A front end derives from it and overrides the request's options, which
/// are decoded only when an operation needs them.
class call_context {
 public:
  /// `deadline_us`: steady clock.
  call_context(const tenant_context& who, std::int64_t deadline_us, scoped_access access = {})
      : who_(who), deadline_us_(deadline_us), access_(access) {}
  call_context(const call_context&) = delete;
  virtual ~call_context() = default;

  virtual std::int64_t deadline_us() const { return deadline_us_; }
  /// The client's idempotency key, "" when absent; and the hash that tells two requests with that key apart.
  virtual std::string_view request_key() const { return {}; }
  virtual std::uint64_t fingerprint() const { return 0; }
  /// The size of the encoded request. A large one is decoded outside the workers.
  virtual std::size_t input_bytes() const { return 0; }
  /// Call it before building an answer of so many bytes in all. 429 or 413 if the node has no room (ADR 0067).
  virtual result<void> reserve_answer(std::size_t /*bytes*/) { return {}; }
  /// Call it before the input grows into so many bytes of points in all, as a text does into chunks and vectors. It
  /// waits for room, and then fails likewise.
  boost::asio::awaitable<result<void>> reserve_points(std::size_t bytes) {
    constexpr std::size_t copies = 10;  // on their way through the log into the store and the shard
    return reserve_input(copies * bytes);
  }
  /// The same, in bytes of memory.
  virtual boost::asio::awaitable<result<void>> reserve_input(std::size_t bytes);
  /// Call it before proposing a log entry, whose sync then covers the request's audit record (ADR 0088).
  virtual void before_write() {}
  /// W3C Trace Context, for calls to other services; "" when absent.
  virtual std::string_view traceparent() const { return {}; }
  /// How stale a read may be; none: it must be linearizable. VALIDATION_ERROR for a malformed option, as in the next
  /// one.
  virtual result<std::optional<std::int64_t>> max_staleness_ms() const { return std::optional<std::int64_t>(); }
  virtual result<write_concern> requested_write_concern() const { return write_concern(); }

  /// The tenant's; what a write carries.
  const quota_limits& limits() const { return limits_; }
  void set_limits(const quota_limits& limits) { limits_ = limits; }
  /// How the request was let in, which its answer says.
  const rate_verdict& rate() const { return rate_; }
  void set_rate(const rate_verdict& rate) { rate_ = rate; }

  const tenant_context& who() const { return who_; }
  /// A collection's bare name: the tenant's own canonical name (`user_{uuid}:docs`, older `{uuid}:docs`, the UUID
  /// in either case) is reduced, any other text stays what it is, and no collection has such a name (tenancy.md §1).
  std::string bare_name(std::string_view name) const;
  /// The key has a list of collections.
  bool is_limited() const { return access_.scopes != nullptr; }
  bool only_reads() const { return access_.permission_class == 'R'; }
  /// It has opened a collection that is spread over groups: its work may wait for other nodes.
  bool reads_elsewhere() const { return reads_elsewhere_; }
  void will_read_elsewhere() { reads_elsewhere_ = true; }
  segment_reads& segments() { return segments_; }
  /// COLLECTION_NOT_FOUND for a collection that the key is not limited to, whether it exists or not; FORBIDDEN for what
  /// the key may not do there.
  result<void> may_use(const std::string& bare_name) const;
  /// Milliseconds left; 0 = the deadline has passed, or nobody wants the answer any more.
  int deadline_ms() const;
  work_watcher* watcher() const { return watcher_; }
  void set_watcher(work_watcher* watcher) { watcher_ = watcher; }
  /// Between the parts of long work. DEADLINE_EXCEEDED when nobody wants the rest.
  result<void> reached(std::size_t part, std::size_t parts) const;

  /// The client takes an answer that lacks lost vectors. No write acts on one.
  void allow_partial() { allows_partial_ = only_reads(); }
  /// Whether what it reads next depends on vectors.
  void set_needs_vectors(bool needs) { needs_vectors_ = needs; }
  /// Whether it may read a collection in which so many points have lost their vectors. If that matters, the answer will
  /// say so.
  bool goes_on_without(std::uint64_t lost_points) {
    if (needs_vectors_ && allows_partial_) saw_lost_points(lost_points);
    return !needs_vectors_ || allows_partial_;
  }
  void saw_lost_points(std::uint64_t count) { seen_.lost_points = std::max(seen_.lost_points, count); }

  /// What the request came across, for metrics and audit.
  struct observations {
    std::string named;           ///< the last collection that it asked for, whether it exists or not
    std::string collection;      ///< the last one that it opened or wrote; it exists
    std::uint64_t searches = 0;  ///< executed queries
    std::size_t results = 0;
    std::size_t k = 0;  ///< results that the last query asked for
    std::uint64_t visited_nodes = 0;
    std::uint64_t lost_points = 0;  ///< whose vectors the answer lacks
    model_usage models;
    quota_decisions quotas;
    std::uint32_t calls = 0;                   ///< of other routes: they have records of their own
    std::optional<std::int64_t> staleness_ms;  ///< of the oldest shard that answered without leading
    char permission_class = 0;                 ///< if it turned out to need more than its route's
    bool call_failed = false;                  ///< one of `calls` is recorded as a failure
    std::optional<ec> batch_outcome;           ///< `ok` if any item succeeded, else why the first one failed
    std::string_view function;                 ///< for metrics, if the body decides it; static storage
  };
  const observations& seen() const { return seen_; }
  void needs_class(char permission_class) { seen_.permission_class = permission_class; }
  void counts_as(std::string_view function) { seen_.function = function; }
  void calls_route() { ++seen_.calls; }
  void saw_failed_call() { seen_.call_failed = true; }
  /// For a batch that gives each item a status.
  void saw_batch_item(ec outcome) {
    if (!seen_.batch_outcome || outcome == ec::ok) seen_.batch_outcome = outcome;
  }
  /// How often this request has called the same before, and that it does so now.
  std::size_t called_before(std::uint64_t fingerprint) {
    const auto before = static_cast<std::size_t>(std::count(called_.begin(), called_.end(), fingerprint));
    called_.push_back(fingerprint);
    return before;
  }
  void names_collection(const std::string& name) { seen_.named = name; }
  void saw_collection(const std::string& name) { seen_.collection = name; }
  void saw_quota(quota_type type, bool allowed) {
    auto& by_type = allowed ? seen_.quotas.allowed : seen_.quotas.refused;
    ++by_type[static_cast<std::size_t>(type)];
  }
  void saw_staleness(std::int64_t ms) { seen_.staleness_ms = std::max(seen_.staleness_ms.value_or(0), ms); }
  void used_models(const model_usage& used) { seen_.models += used; }
  void asked_for(std::size_t k) { seen_.k = k; }
  /// Of one query.
  void saw_results(std::size_t results, std::uint64_t visited_nodes) {
    ++seen_.searches;
    seen_.results += results;
    seen_.visited_nodes += visited_nodes;
  }

 private:
  tenant_context who_;
  std::int64_t deadline_us_;
  quota_limits limits_;
  rate_verdict rate_;
  scoped_access access_;
  work_watcher* watcher_ = nullptr;
  bool reads_elsewhere_ = false;
  bool allows_partial_ = false, needs_vectors_ = true;
  segment_reads segments_;
  observations seen_;
  std::vector<std::uint64_t> called_;
};

}  // namespace waggle
