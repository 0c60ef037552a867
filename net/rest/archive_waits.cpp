#include "net/rest/archive_waits.hpp"

#include <algorithm>
#include <array>

#include "actors/operations/admission.hpp"
#include "base/clock.hpp"

namespace waggle::rest {

boost::asio::awaitable<result<void>> await_restore(archive_access& archive, const route_match& match,
                                                   const principal& who, const http_request& request) {
  const auto& to = *match.found;
  const auto tenant = subject_of(match, who, request);
  const bool reads_data = !tenant.is_nil() || ops::needs_tenant(to.permission, to.function) || calls_routes(to);
  if (!reads_data || to.permission == 'P' || to.function.starts_with("archive.") || is_decision(to))
    co_return result<void>();
  const wait_time patience((request.deadline_steady_us - system_clock().steady_us()) * 3 / 4);
  co_return co_await archive.await_tenant(tenant, patience);
}

bool is_decision(const route& to) {
  constexpr auto functions = std::to_array<std::string_view>(
      {"auth.accounts.settle", "auth.keys.revoke", "auth.keys.rotate", "auth.keys.update", "auth.logout",
       "auth.users.delete", "auth.users.password", "hub.events", "tenant.cleanup", "tenant.ip_lists"});
  return to.method != "GET" && (to.path.ends_with("/suspend") || std::ranges::count(functions, to.function) != 0);
}

boost::asio::awaitable<void> await_decision(archive_access& archive, http_response& response) {
  if (!archive.is_configured()) co_return;
  const bool is_archived = co_await archive.await_decisions();
  response.headers.push_back({"X-Waggle-Archived", is_archived ? "true" : "false"});
}

}  // namespace waggle::rest
