#pragma once
// Which tenants an operator's request is about, and what the audit log calls it (ADR 0133). Both come from the route,
// the request and the response, so a handler has nothing to remember. Pure; any thread.
#include <string_view>
#include <vector>

#include "base/ids.hpp"

namespace waggle::rest {

struct audited_request;

struct operator_action {
  std::vector<tenant_id> tenants;  ///< each once; empty if the request is no operator's, or about no tenant
  std::string_view name;           ///< of static storage; empty if the request changes nothing
};
operator_action operator_action_of(const audited_request& what);

}  // namespace waggle::rest
