#pragma once
// Which requests about the graph a replica may answer. That is decided before a request is admitted and counted, so a
// statement is not compiled for it. Any worker.
#include <boost/asio/awaitable.hpp>

#include "net/http/types.hpp"
#include "net/rest/routes.hpp"

namespace waggle::rest {

/// The request accepts stale data, and cannot write. May read its body.
boost::asio::awaitable<result<bool>> is_stale_graph_read(const route& to, http_request& request);

}  // namespace waggle::rest
