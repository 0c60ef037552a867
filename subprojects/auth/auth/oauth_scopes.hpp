#pragma once
// The OAuth scopes of /mcp. Constants; any thread.
#include <array>
#include <string_view>

#include "auth/permissions.hpp"

namespace waggle {

struct oauth_scope {
  std::string_view name;
  permission grants;
};

/// In ascending order: each allows all that those before it allow.
inline constexpr auto oauth_scopes = std::to_array<oauth_scope>({
    {"waggle:read", permission::read_only},
    {"waggle:write", permission::mcp},
    {"waggle:manage", permission::read_write},
});

/// RFC 6750's error code for a valid token that lacks a scope. A FORBIDDEN has it as `error` in its details.
inline constexpr std::string_view insufficient_scope = "insufficient_scope";

}  // namespace waggle
