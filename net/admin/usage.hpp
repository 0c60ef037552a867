#pragma once
// What the node lends to GraphQL of the usage routes. The handler's executor.
#include "net/admin/services.hpp"
#include "net/rest/quota_sections.hpp"

namespace waggle::rest {

/// The caller's.
ops::reply<quota_sections> current_quotas(usage_route_services services, handler_context& admitted);

}  // namespace waggle::rest
