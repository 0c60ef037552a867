#pragma once
// What the usage routes share with each other, and with GraphQL. The handler's executor.
#include "net/admin/services.hpp"
#include "net/rest/quota_sections.hpp"

namespace waggle::rest {

/// A tenant asks for itself: `?user_id=` of another is TENANT_NOT_FOUND. Whoever acts for a tenant is that tenant here.
result<void> check_own_user(handler_context& c);

/// The caller's.
ops::reply<quota_sections> current_quotas(usage_route_services services, handler_context& admitted);

}  // namespace waggle::rest
