#pragma once
// In a cluster: which node a request is for. Pure; any thread.
#include "auth/principal.hpp"
#include "base/ids.hpp"
#include "net/http/types.hpp"
#include "net/rest/node_state.hpp"
#include "net/rest/routes.hpp"

namespace waggle::rest {

/// Whose data or usage it is about; nil: nobody's in particular. Whoever leads that tenant answers.
tenant_id subject_of(const route_match& match, const principal& who, const http_request& request);

/// It may start a job that depends on this node's leadership.
bool starts_job(const route& to);

/// What each node says of itself, or has to say because nobody leads.
bool is_for_any_node(const route& to, const node_state& node);

}  // namespace waggle::rest
