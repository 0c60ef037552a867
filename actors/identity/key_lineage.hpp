#pragma once
// Which key created which. A key's `user_id` names its creator. A key that an operator issues to a tenant is the
// tenant's, and descends from nothing. Pure; any thread.
#include <string_view>
#include <vector>

#include "actors/identity/identity_book.hpp"

namespace waggle {

/// The keys among `all` that `creator` created.
std::vector<live_key_ptr> keys_created_by(const std::vector<live_key_ptr>& all, const live_key& creator);

/// The keys among `all` that descend from `ancestors`. The key `stop_at` is included, but not what descends from it.
std::vector<live_key_ptr> descendants_of(const std::vector<live_key_ptr>& all, std::vector<live_key_ptr> ancestors,
                                         std::string_view stop_at);

}  // namespace waggle
