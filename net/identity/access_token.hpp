#pragma once
// The claims of an OAuth access token whose signature has been verified (RFC 9068). Pure; any thread.
#include <cstdint>
#include <string_view>

#include "auth/principal.hpp"
#include "base/error.hpp"
#include "config/protocol_settings.hpp"

namespace waggle {

/// Whom the token stands for, with the permission of its highest scope, and the tenant that it names. Either may be
/// absent. AUTH_INVALID_KEY, or AUTH_KEY_EXPIRED when only its time is over.
result<principal> read_access_token(std::string_view payload, const oauth_settings& config, std::int64_t now_unix_ms);

}  // namespace waggle
