#pragma once
// Which tenants an operator's request is about, and what the audit log calls it (ADR 0133). Both come from the route,
// the request and the response, so a handler has nothing to remember. Pure; any thread.
#include <string>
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

/// What the path does not say about a change that succeeded, whoever made it.
struct change_details {
  std::string target;  ///< the key or user that was created
  std::string reason;  ///< the limits that were set, such as `vector_count=5 expires_at=null`
};
change_details change_details_of(const audited_request& what);

}  // namespace waggle::rest
