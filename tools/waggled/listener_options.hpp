#pragma once
// The options of a client listener, from the configuration. Pure; any thread.
#include <string>
#include <string_view>

#include "config/settings.hpp"
#include "net/http/server.hpp"

namespace waggle {

/// `listener`: its name in security.proxy_protocol.
http_options http_options_of(const settings& config, std::string_view listener = "http");
/// The same at another address.
http_options http_options_at(const std::string& listen, const settings& config, std::string_view listener);

}  // namespace waggle
