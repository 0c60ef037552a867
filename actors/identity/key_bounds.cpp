#include "actors/identity/key_bounds.hpp"

#include "base/datetime.hpp"
#include "base/text_out.hpp"

namespace waggle {
namespace {

/// Unix seconds; 0 is never.
std::int64_t expiry_of(const principal& who) {
  const auto at = parse_instant(who.expires_at);
  return at ? at->unix_seconds : 0;
}

rate_limits own_limits_of(const identity_book& book, const principal& who) {
  const auto key = who.kind == principal_kind::local_key ? book.find_key(who.key_id) : nullptr;
  return key ? key->record.own_limits : rate_limits();
}

/// To both, 0 means unlimited.
template <class Number>
bool exceeds(Number value, Number bound) {
  return bound != 0 && (value == 0 || value > bound);
}

}  // namespace

void inherit_bounds(const identity_book& book, const principal& creator, key_record& key) {
  const auto limits = own_limits_of(book, creator);
  if (key.expires_at == 0) key.expires_at = expiry_of(creator);
  if (key.own_limits.per_minute == 0) key.own_limits.per_minute = limits.per_minute;
  if (key.own_limits.per_hour == 0) key.own_limits.per_hour = limits.per_hour;
}

result<void> check_bounds(const identity_book& book, const principal& by, const key_record& key) {
  if (const auto until = expiry_of(by); exceeds(key.expires_at, until))
    return failure(ec::forbidden, "The caller's key expires at " + format_rfc3339(1000 * until) +
                                      ", so it cannot create, change or rotate a key that expires later; a new key "
                                      "without expires_in expires with it");
  const auto limits = own_limits_of(book, by);
  if (exceeds(key.own_limits.per_minute, limits.per_minute) || exceeds(key.own_limits.per_hour, limits.per_hour))
    return failure(ec::forbidden, "The caller cannot grant more than it holds itself: rate_limits");
  return {};
}

}  // namespace waggle
