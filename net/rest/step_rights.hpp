#pragma once
// For a request of several writes, which must know that its key may do all of them before it does the first.
#include <string>

#include "net/rest/handler.hpp"
#include "net/rest/routes.hpp"

namespace waggle::rest {

/// Whether the key may call `to` on this collection, by its own permissions and by those that it has there. A
/// collection that it cannot see is no refusal here, because an earlier step may create it.
boost::asio::awaitable<result<void>> authorize_step(handler_context& c, const route& to, const std::string& collection);

}  // namespace waggle::rest
