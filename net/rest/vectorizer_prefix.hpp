#pragma once
// Vectorizer's SDKs put one base URL before every path. Below /vectorizer, a route that net/vectorizer does not replace
// is therefore the ordinary one (ADR 0078). Pure; any thread.
#include "net/rest/routes.hpp"

namespace waggle::rest {

/// Removes the prefix from the request's segments, unless the route has a form of its own there. The target stays as it
/// was sent, for signatures and forwarding.
void resolve_vectorizer_prefix(const route_table& table, http_request& request);

/// Also after the prefix has been resolved.
bool is_below_vectorizer(const http_request& request);

}  // namespace waggle::rest
