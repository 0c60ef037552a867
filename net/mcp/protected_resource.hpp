#pragma once
// What /mcp tells an OAuth client: its metadata (RFC 9728), and the challenges of a 401 and a 403 (RFC 6750).
// Pure; any thread.
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "config/protocol_settings.hpp"
#include "net/http/types.hpp"

namespace waggle::mcp {

std::string resource_metadata(const oauth_settings& config);

/// The value of WWW-Authenticate that asks for a token with `scope`.
std::string scope_challenge(const oauth_settings& config, std::string_view scope);

/// Gives the response to a refused request its challenge, if a new token could help.
void add_challenge(const oauth_settings& config, const failure& why, http_response& response);

}  // namespace waggle::mcp
