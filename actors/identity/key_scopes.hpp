#pragma once
// A key's permissions bound those of its scopes. An MCP key is bounded by its tools instead. Pure; any thread.
#include "actors/identity/local_permissions.hpp"

namespace waggle {

/// VALIDATION_ERROR for a scope with a permission that the key lacks.
result<void> check_scopes(const wanted_grant& grant);

/// Adds to the key's permissions what its scopes allow beyond them.
void cover_scopes(wanted_grant& grant);

/// Takes from the scopes what the key's permissions do not allow. A scope that is left with nothing is removed.
void narrow_scopes(wanted_grant& grant);

}  // namespace waggle
