#pragma once
// Sees to it that tenants keep their past (ADR 0028) as this node's configuration says: begins and ends it, and forgets what is older than the
// window, through the log. Works where a tenant is led. Owned by the node; stopped before the runtime is.
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <optional>

#include "actors/client/ledger.hpp"
#include "actors/protocol/services.hpp"
#include "actors/runtime/task_group.hpp"
#include "storage/apply/history.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {

class history_upkeep {
 public:
  history_upkeep(node_services& node, ledger& book, history_policy wanted) : node_(node), book_(book), wanted_(wanted) {}

  void start();
  void stop() { tasks_.cancel(); }

 private:
  boost::asio::awaitable<void> run();
  bool is_due(const kept_history& past) const;
  // The next one behind `after` with whom there is something to do. Blocking.
  /// Of those who have a past.
  result<std::optional<tenant_id>> find_kept(const std::optional<tenant_id>& after) const;
  /// Of those who should have one.
  result<std::optional<tenant_id>> find_new(const std::optional<tenant_id>& after) const;
  bool may_work_for(const tenant_id& tenant) const { return book_.groups().leads(tenant) && !node_.kv.quarantined(tenant); }

  node_services& node_;
  ledger& book_;
  const history_policy wanted_;
  const task_group tasks_{node_.rt, "history_retention"};
};

}  // namespace waggle
