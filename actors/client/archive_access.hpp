#pragma once
// What requests need of the archive (ADR 0144); actors/archive implements it. Any thread.
#include <boost/asio/awaitable.hpp>

#include "actors/runtime/async_event.hpp"
#include "base/error.hpp"
#include "base/ids.hpp"

namespace waggle {

class archive_access {
 public:
  virtual ~archive_access() = default;
  /// Cheap: every request asks. False unless some tenant's data is still in the archive.
  virtual bool holds_tenants() const = 0;
  /// Restores the tenant ahead of the others, if this node leads it. NOT_READY after `patience`.
  virtual boost::asio::awaitable<result<void>> await_tenant(tenant_id tenant, wait_time patience) = 0;
  virtual bool is_configured() const = 0;
  /// True once the archive has every revocation, suspension and erasure that this node knows of; false after a few
  /// seconds.
  virtual boost::asio::awaitable<bool> await_decisions() = 0;
};

}  // namespace waggle
