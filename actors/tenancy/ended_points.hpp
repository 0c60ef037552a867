#pragma once
// Deletes the points that have ended, one tenant after the other, through the log like anybody's deletes: so their quota is free again,
// they are counted, and every replica does the same. Nobody sees such a point before that either. Works where a tenant is led.
// It also finishes a snapshot task that has lost its request to a deadline, a crash or an election (ADR 0069), and purges deleted
// collections (ADR 0140).
// Owned by the node; stopped before the runtime is.
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>

#include "actors/client/ledger.hpp"
#include "actors/client/tenant_grants.hpp"
#include "actors/protocol/services.hpp"
#include "actors/runtime/task_group.hpp"

namespace waggle {

class ended_points {
 public:
  /// `paused`: all points stay, because a restore of the cluster compares them with what was saved.
  ended_points(node_services& node, ledger& book, const tenant_grants& grants, std::function<bool()> paused)
      : node_(node), book_(book), grants_(grants), paused_(std::move(paused)) {}

  void start();
  /// While what it gives back lives, the tenant's points stay, ended or not: whoever hands them over needs them to be as they were. Any thread.
  std::shared_ptr<void> spare(tenant_id tenant);
  /// Since the node began. Any thread.
  std::uint64_t deleted() const { return deleted_; }
  void stop() { tasks_.cancel(); }

 private:
  /// A tenant when it was looked at, and when the next point of it ends.
  struct look {
    std::int64_t changed_ms = 0;
    std::uint64_t position = 0;
    std::int64_t next_end_ms = 0;
    bool has_deleted = false;  ///< collections, which a full disk ends early
  };
  struct spared_tenants {
    std::mutex lock;
    std::multiset<tenant_id> all;
  };
  bool disk_is_full() const { return book_.groups().any(&group_status::disk_full); }
  bool is_spared(const tenant_id& tenant) const;
  boost::asio::awaitable<void> run();
  boost::asio::awaitable<void> clean(tenant_id tenant);
  /// Reads all accounts, if there may be new tenants with points that end. Blocking, as the next two.
  result<void> find_tenants();
  /// The next one behind `after` of whom something may have ended.
  result<std::optional<tenant_id>> find_next(const std::optional<tenant_id>& after);
  /// The next step of a snapshot task, else a purge, else deletes for some of what has ended.
  result<std::optional<log_entry>> find_ended(const tenant_context& who);

  node_services& node_;
  ledger& book_;
  const tenant_grants& grants_;
  const std::function<bool()> paused_;
  std::map<tenant_id, look> looks_;    ///< all tenants with points that end; `run`'s own, like all that it calls
  std::optional<std::uint64_t> news_;  ///< the board's, when they were looked for
  const std::shared_ptr<spared_tenants> spared_ = std::make_shared<spared_tenants>();
  std::ptrdiff_t task_turn_ = 0;
  std::atomic<std::uint64_t> deleted_{0};
  const task_group tasks_{node_.rt, "point_expiry"};
};

}  // namespace waggle
