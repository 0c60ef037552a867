#pragma once
// Writes that apply has refused because a large write had locked their collection (ADR 0119). The leader proposes them
// again when the lock ends, so the writers of all nodes take turns. Pure; one thread.
#include <cstdint>
#include <list>
#include <utility>

#include "base/ids.hpp"

namespace waggle {

template <class Write>
class parked_writes {
 public:
  bool empty() const { return all_.empty(); }
  void park(const tenant_id& owner, Write write, std::int64_t now_us) {
    all_.push_back({owner, std::move(write), now_us + wait_us_max});
  }

  /// Both call `use(write)` in the order of arrival.
  template <class Use>
  void take_of(const tenant_id& owner, Use use) {
    take_if([&owner](const parked& one) { return one.owner == owner; }, use);
  }
  template <class Use>
  void take_overdue(std::int64_t now_us, Use use) {
    take_if([now_us](const parked& one) { return one.until_us <= now_us; }, use);
  }

 private:
  static constexpr std::int64_t wait_us_max = 15'000'000;
  struct parked {
    tenant_id owner;
    Write write;
    std::int64_t until_us;
  };

  template <class Predicate, class Use>
  void take_if(Predicate holds, Use& use) {
    std::list<parked> taken;
    for (auto it = all_.begin(); it != all_.end();)
      if (const auto one = it++; holds(*one)) taken.splice(taken.end(), all_, one);
    for (auto& one : taken) use(std::move(one.write));
  }

  std::list<parked> all_;
};

}  // namespace waggle
