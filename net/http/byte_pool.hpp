#pragma once
// A number of bytes that tenants share (ADR 0067). A tenant may hold two thirds of what the others leave, so it never
// fills the pool. One large claim that does not fit may stand outside the pool, so that any size is served in its turn.
// Any thread; nothing here waits.
#include <cstddef>
#include <mutex>
#include <unordered_map>

#include "base/ids.hpp"

namespace waggle {

class byte_pool {
 public:
  /// Its holder keeps it in place, and resizes it to 0 in the end.
  struct claim {
    tenant_id owner;
    std::size_t bytes = 0;
  };

  explicit byte_pool(std::size_t capacity) : capacity_(capacity) {}

  /// Grows `held` to `bytes`, but only if `expected`, its final size, would fit now. So the claim that grew last can
  /// always finish, and claims that grow in steps cannot deadlock.
  /// Growth that was `unforeseen` has no such guarantee, so it may stand outside the pool whatever its size.
  [[nodiscard]] bool try_grow(claim& held, const tenant_id& owner, std::size_t bytes, std::size_t expected,
                              bool unforeseen = false);
  /// Whether `held` stands outside the pool, and another claim has been refused for that reason.
  bool blocks_others(const claim& held);
  /// Sets owner and size, whether or not that fits.
  void resize(claim& held, const tenant_id& owner, std::size_t bytes);
  std::size_t capacity() const { return capacity_; }

 private:
  bool has_room(const tenant_id& owner, std::size_t bytes) const;
  void add(const claim& held);
  void remove(const claim& held);

  const std::size_t capacity_;
  std::mutex lock_;
  std::size_t used_ = 0;
  std::unordered_map<tenant_id, std::size_t> by_owner_;
  const claim* outside_ = nullptr;
  bool outside_wanted_ = false;
};

}  // namespace waggle
