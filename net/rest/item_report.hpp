#pragma once
// The response to a batch whose items succeed or fail independently. Pure; any thread.
#include <algorithm>

#include "actors/operations/write_request.hpp"
#include "net/rest/handler.hpp"

namespace waggle::rest {

/// One status whatever the items' errors are, so that no client takes it for a conflict or a reason to retry.
inline constexpr int no_item_succeeded = 422;

/// `scope` has seen the outcome of each item.
inline http_response item_report(const call_context& scope, std::string body) {
  const bool succeeded = scope.seen().batch_outcome.value_or(ec::ok) == ec::ok;
  return json_response(std::move(body), succeeded ? 200 : no_item_succeeded);
}

/// Points that are already gone are what a deletion asks for.
inline http_response deletion_item_report(const call_context& scope, const ops::write_result& done, std::string body) {
  const auto is_absent = [](const ops::batch_item& item) { return item.code == ec::vector_not_found; };
  return std::ranges::all_of(done.items, is_absent) ? json_response(std::move(body))
                                                    : item_report(scope, std::move(body));
}

}  // namespace waggle::rest
