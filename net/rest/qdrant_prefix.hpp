#pragma once
// Recognizes a request for Qdrant's API that lacks the prefix `/qdrant`. Pure; any thread.
#include "net/rest/routes.hpp"

namespace waggle::rest {

/// ROUTE_NOT_FOUND with advice, if the path exists only below the prefix, or if one of Qdrant's clients asks for a
/// native route of collections: that would run, and the client would fail on its response.
result<void> check_qdrant_prefix(const route_table& table, const http_request& request, const route_match& match);
/// For a request that matches no route. If it is spelled after Qdrant's points, the message names the native route.
failure missing_route(const http_request& request, const route_match& match);

}  // namespace waggle::rest
