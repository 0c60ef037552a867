#pragma once
// The two places at which a request waits for the archive (ADR 0144). Coroutines; any worker.
#include "actors/client/archive_access.hpp"
#include "net/rest/route_place.hpp"

namespace waggle::rest {

/// A tenant that is not restored yet must not look empty. Routes that concern no tenant's data pass.
boost::asio::awaitable<result<void>> await_restore(archive_access& archive, const route_match& match,
                                                   const principal& who, const http_request& request);

/// It may take access away, which no restore must undo.
bool is_decision(const route& to);
/// The header `X-Waggle-Archived` then says whether the decision is off-site.
boost::asio::awaitable<void> await_decision(archive_access& archive, http_response& response);

}  // namespace waggle::rest
