#pragma once
// Circuit breakers that keep a failure with its item: a key, a user or a collection. Only an item's first failure
// counts towards the breaker that all share. From then on it has a breaker of its own, until one of its calls succeeds.
// Pure; one thread at a time.
#include <optional>
#include <string_view>
#include <unordered_map>

#include "net/hub/circuit_breaker.hpp"

namespace waggle {

class item_breakers {
 public:
  static constexpr std::size_t failing_max = 4096;  ///< Further items stay with the shared breaker.

  struct permit {
    std::size_t item = 0;
    bool shared = true;  ///< which breaker gave it
  };

  explicit item_breakers(const breaker_bounds& bounds) : bounds_(bounds), shared_(bounds) {}

  /// None while the item's calls are held back. Each permit must be handed to `finish`.
  std::optional<permit> admit(std::string_view item, std::int64_t now_ms);
  void finish(const permit& call, bool succeeded, std::int64_t now_ms);
  /// Until the item's next probe; 0 when its calls are admitted.
  std::int64_t retry_ms(std::string_view item, std::int64_t now_ms) const;
  /// Of the service. An item's breaker stands for it while no call has succeeded since that item began to fail.
  breaker_state state(std::int64_t now_ms) const;

 private:
  struct failing_item {
    circuit_breaker breaker;
    std::int64_t failed_ms = 0;
  };
  void begin_failing(std::size_t item, std::int64_t now_ms);

  breaker_bounds bounds_;
  circuit_breaker shared_;
  std::unordered_map<std::size_t, failing_item> failing_;  ///< by hash, so that no key is kept
  std::optional<std::size_t> witness_;                     ///< the first to fail since the last success
};

}  // namespace waggle
