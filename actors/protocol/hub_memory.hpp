#pragma once
// What the cluster has learned about a HiveHub that speaks its SDK's protocol, and keeps for all nodes (ADR 0130).
// Any thread; coroutines run on the caller's executor.
#include <boost/asio/awaitable.hpp>
#include <vector>

#include "actors/protocol/hub_totals.hpp"
#include "base/error.hpp"
#include "base/ids.hpp"

namespace waggle {

class hub_memory {
 public:
  virtual ~hub_memory() = default;

  virtual boost::asio::awaitable<hub_meanings> meanings() = 0;
  /// These two hold here at once, and are stored in the background. `usage_meaning::totals` is final.
  virtual void learn(limit_scope scope) = 0;
  virtual void learn(usage_meaning meaning) = 0;

  /// The user's projects at HiveHub: an operator's choice first, then those that were noted.
  virtual boost::asio::awaitable<result<std::vector<hub_uuid>>> projects(tenant_id user) = 0;
  /// Cheap enough for every request.
  virtual void note_project(const tenant_id& user, const hub_uuid& project) = 0;
};

}  // namespace waggle
