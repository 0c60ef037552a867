#include "net/hub/item_breakers.hpp"

namespace waggle {

std::optional<item_breakers::permit> item_breakers::admit(std::string_view item, std::int64_t now_ms) {
  const auto hash = std::hash<std::string_view>()(item);
  const auto own = failing_.find(hash);
  const bool shared = own == failing_.end();
  if (!(shared ? shared_ : own->second.breaker).admits(now_ms)) return std::nullopt;
  return permit{hash, shared};
}

void item_breakers::finish(const permit& call, bool succeeded, std::int64_t now_ms) {
  const auto own = failing_.find(call.item);
  if (succeeded) {
    if (own != failing_.end()) failing_.erase(own);
    witness_.reset();
    shared_.succeeded(now_ms);
  } else if (own == failing_.end()) {
    if (call.shared) shared_.failed(now_ms);
    begin_failing(call.item, now_ms);
  } else {
    // An open breaker may be waiting for this call as its probe.
    if (call.shared && shared_.open()) shared_.failed(now_ms);
    own->second.breaker.failed(now_ms);
    own->second.failed_ms = now_ms;
  }
}

void item_breakers::begin_failing(std::size_t item, std::int64_t now_ms) {
  if (failing_.size() == failing_max)
    std::erase_if(failing_, [&](const auto& one) { return now_ms - one.second.failed_ms > 2 * bounds_.open_max_ms; });
  if (failing_.size() == failing_max) return;
  failing_.emplace(item, failing_item{circuit_breaker(bounds_), now_ms}).first->second.breaker.failed(now_ms);
  if (!witness_) witness_ = item;
}

std::int64_t item_breakers::retry_ms(std::string_view item, std::int64_t now_ms) const {
  const auto own = failing_.find(std::hash<std::string_view>()(item));
  return (own == failing_.end() ? shared_ : own->second.breaker).retry_ms(now_ms);
}

breaker_state item_breakers::state(std::int64_t now_ms) const {
  const auto own = witness_ && !shared_.open() ? failing_.find(*witness_) : failing_.end();
  return (own == failing_.end() ? shared_ : own->second.breaker).state(now_ms);
}

}  // namespace waggle
