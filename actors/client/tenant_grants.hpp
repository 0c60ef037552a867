#pragma once
// How background work and operators' requests get a tenant's capability: from the tenant directory, once, where the
// work is admitted. Only a service that the node has given this object can ask. Coroutines; any worker's.
#include <boost/asio/awaitable.hpp>

#include "actors/protocol/interfaces.hpp"

namespace waggle {

class runtime;

struct grant_tenant {
  tenant_id owner;
};

class tenant_grants {
 public:
  tenant_grants(runtime& rt, tenant_directory_actor directory) : rt_(rt), directory_(std::move(directory)) {}

  /// A hibernated tenant stays hibernated. TENANT_NOT_FOUND while this node erases the tenant.
  boost::asio::awaitable<result<tenant_context>> grant(tenant_id tenant) const;

 private:
  runtime& rt_;
  tenant_directory_actor directory_;
};

}  // namespace waggle

WAGGLE_MESSAGE(waggle::grant_tenant)
