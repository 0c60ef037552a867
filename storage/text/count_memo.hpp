#pragma once
// Remembers numbers that take long to count, the latest for each of some places. Any thread.
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <vector>

namespace waggle {

class count_memo {
 public:
  struct known {
    std::uint32_t count = 0;
    std::uint32_t version = 0;  ///< of what was counted; 0: nothing is known
  };

  count_memo() = default;
  count_memo(const count_memo& other) {
    const std::lock_guard lock(other.mutex_);
    places_ = other.places_;
  }

  known find(std::uint64_t key) const {
    const std::lock_guard lock(mutex_);
    return !places_.empty() && places_[key % places].key == key ? places_[key % places].value : known{};
  }
  void put(std::uint64_t key, known value) {
    const std::lock_guard lock(mutex_);
    places_.resize(places);
    places_[key % places] = {key, value};
  }

 private:
  static constexpr std::size_t places = 512;
  struct place {
    std::uint64_t key = 0;
    known value;
  };
  mutable std::mutex mutex_;
  std::vector<place> places_;  // none before the first number
};

}  // namespace waggle
