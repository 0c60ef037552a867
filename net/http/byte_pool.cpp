#include "net/http/byte_pool.hpp"

namespace waggle {

void byte_pool::add(const claim& held) {
  if (held.bytes == 0 || outside_ == &held) return;
  by_owner_[held.owner] += held.bytes;
  used_ += held.bytes;
}

void byte_pool::remove(const claim& held) {
  if (held.bytes == 0 || outside_ == &held) return;
  used_ -= held.bytes;
  auto& owned = by_owner_[held.owner];
  owned -= held.bytes;
  if (owned == 0) by_owner_.erase(held.owner);
}

bool byte_pool::has_room(const tenant_id& owner, std::size_t bytes) const {
  const auto found = by_owner_.find(owner);
  const std::size_t owned = found == by_owner_.end() ? 0 : found->second;
  return (owned + bytes) * 3 / 2 + (used_ - owned) <= capacity_;
}

bool byte_pool::try_grow(claim& held, const tenant_id& owner, std::size_t bytes, std::size_t expected,
                         bool unforeseen) {
  if (bytes <= held.bytes) return true;
  const std::lock_guard guard(lock_);
  remove(held);
  const bool fits = has_room(owner, expected);
  if (!fits && outside_ != &held && (unforeseen || expected > capacity_ / 4)) {
    outside_wanted_ = outside_ != nullptr;
    if (!outside_) outside_ = &held;
  }
  const bool granted = fits || outside_ == &held;
  if (granted) held = {owner, bytes};
  add(held);
  return granted;
}

bool byte_pool::blocks_others(const claim& held) {
  const std::lock_guard guard(lock_);
  return outside_ == &held && outside_wanted_;
}

void byte_pool::resize(claim& held, const tenant_id& owner, std::size_t bytes) {
  if (bytes == 0 && held.bytes == 0) return;
  const std::lock_guard guard(lock_);
  remove(held);
  if (outside_ == &held && (bytes == 0 || has_room(owner, bytes))) outside_ = nullptr;
  held = {owner, bytes};
  add(held);
}

}  // namespace waggle
