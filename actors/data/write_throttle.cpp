#include "actors/data/write_throttle.hpp"

#include <algorithm>
#include <utility>

namespace waggle {

bool write_throttle::admits(std::uint64_t bytes, const shard_memory::usage& held) const {
  return bytes == 0 || budget_.admit_write(bytes, held.unsealed, held.indexes) == write_admission::admit;
}

void write_throttle::delay(std::uint64_t bytes, std::int64_t now_us, std::int64_t left_us, continuation then) {
  ++budget_.delayed_writes;
  delayed_.push_back({bytes, now_us + std::min(delay_us_max, left_us / 2), std::move(then)});
}

void write_throttle::recheck(const shard_memory::usage& held, std::int64_t now_us) {
  for (auto& one : std::exchange(delayed_, {})) {
    const auto admission = budget_.admit_write(one.bytes, held.unsealed, held.indexes);
    if (admission != write_admission::admit && now_us < one.until_us) {
      delayed_.push_back(std::move(one));
    } else if (admission != write_admission::refuse) {
      one.then(nullptr);
    } else {
      const auto why = budget_.refuse("more points");
      one.then(&why);
    }
  }
}

void write_throttle::release_all() {
  for (const auto& one : std::exchange(delayed_, {})) one.then(nullptr);
}

}  // namespace waggle
