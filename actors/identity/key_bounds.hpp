#pragma once
// A key never gives access that lasts longer, or allows more requests, than its own. Pure.
#include "actors/identity/identity_book.hpp"

namespace waggle {

/// Gives a new key the expiry and rate limits of its creator, where it has none of its own.
void inherit_bounds(const identity_book& book, const principal& creator, key_record& key);

/// FORBIDDEN if `key` expires later than `by`, or has higher rate limits.
result<void> check_bounds(const identity_book& book, const principal& by, const key_record& key);

}  // namespace waggle
