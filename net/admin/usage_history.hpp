#pragma once
// The routes that show usage by day, and the reports that HiveHub was sent.
#include "net/rest/routes.hpp"

namespace waggle {
class tenant_roll;
class usage_archive;
}  // namespace waggle

namespace waggle::rest {

struct usage_history_route_services {
  usage_archive& archive;
  tenant_roll& roll;
};
using usage_history_context = context_with<usage_history_route_services>;
extern const route_group<usage_history_context> usage_history_routes;

}  // namespace waggle::rest
