#pragma once
// Checks on the tenant that a request names as the new owner of collections. On the request's context.
#include <boost/asio/awaitable.hpp>

#include "base/error.hpp"
#include "base/ids.hpp"
#include "net/admin/services.hpp"

namespace waggle::rest {

/// TENANT_NOT_FOUND if HiveHub does not know the user. If HiveHub cannot be asked, only a tenant that this node has
/// seen before passes.
boost::asio::awaitable<result<void>> check_owner_exists(transfer_context& c, tenant_id owner);
/// The same, and the tenant is neither suspended nor being erased.
boost::asio::awaitable<result<void>> check_new_owner(transfer_context& c, tenant_id owner);

}  // namespace waggle::rest
