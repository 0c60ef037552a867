#include "net/identity/sdk_authenticator.hpp"

#include "net/http/target.hpp"

namespace waggle {

boost::asio::awaitable<result<principal_ptr>> sdk_authenticator::identify(http_request& request) {
  return with_status(local_beside_hub::identify(request), request);
}

boost::asio::awaitable<result<principal_ptr>> sdk_authenticator::check_key(const http_request& request,
                                                                           const principal& asker,
                                                                           std::string_view key) {
  return with_status(local_beside_hub::check_key(request, asker, key), request);
}

boost::asio::awaitable<result<principal_ptr>> sdk_authenticator::with_status(
    boost::asio::awaitable<result<principal_ptr>> identifying, const http_request& request) {
  auto who = co_await std::move(identifying);
  if (users_.protocol() == hub_protocol::paths) co_return who;
  // A service request has its user's status already, and an operator does not depend on it.
  if (!who || !(*who)->tenant || (*who)->on_behalf) co_return who;
  const bool active = co_await users_.is_active(*(*who)->tenant, trace_parent(request));
  if (active) co_return who;
  auto suspended = std::make_shared<principal>(**who);
  suspended->suspended = true;
  co_return principal_ptr(std::move(suspended));
}

}  // namespace waggle
