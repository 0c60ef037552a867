#pragma once
// Which outgoing calls are tunnelled through a proxy, according to HTTPS_PROXY and NO_PROXY. Values; any thread.
#include <string>

#include "base/error.hpp"
#include "net/http/client.hpp"

namespace waggle {

struct proxy_server {
  http_client_url url;
  std::string authorization;  ///< The value of Proxy-Authorization, or empty.
};

struct https_proxy {
  std::string url;         ///< `[http://][user:password@]host[:port]`; empty for no proxy.
  std::string exceptions;  ///< `*`, or domains, addresses and networks, separated by commas.

  static https_proxy from_environment();
  /// False for plain HTTP, loopback and the exceptions.
  bool applies_to(const http_client_url& target) const;
  /// IO_ERROR if `url` is invalid. The error does not quote it, because it may hold a password.
  result<proxy_server> server() const;
};

}  // namespace waggle
