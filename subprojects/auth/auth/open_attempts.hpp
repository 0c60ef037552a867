#pragma once
// Keys that are being checked, by the address that has shown them (contract auth.md §9): so many different ones at a time. Any thread.
#include <map>
#include <memory>
#include <mutex>
#include <string>

namespace waggle {

class open_attempts {
 public:
  /// An attempt is open while its turn lives.
  using turn = std::shared_ptr<const void>;

  explicit open_attempts(int keys_max) : keys_max_(static_cast<std::size_t>(keys_max)) {}
  /// Null when the address has so many other keys open.
  turn begin(const std::string& address, const std::string& key_digest) {
    {
      const std::lock_guard lock(open_->mutex);
      auto& keys = open_->requests[address];
      if (keys.size() >= keys_max_ && !keys.contains(key_digest)) return nullptr;
      ++keys[key_digest];
    }
    return turn(open_.get(), [open = open_, address, key_digest](const void*) { open->end(address, key_digest); });
  }

 private:
  struct book {
    void end(const std::string& address, const std::string& key_digest) {
      const std::lock_guard lock(mutex);
      auto& keys = requests[address];
      if (--keys[key_digest] == 0) keys.erase(key_digest);
      if (keys.empty()) requests.erase(address);
    }
    std::mutex mutex;
    std::map<std::string, std::map<std::string, std::size_t>> requests;  ///< by address and key
  };

  const std::size_t keys_max_;
  /// Coroutines that a stop has cut off give their turns back when this is gone.
  const std::shared_ptr<book> open_ = std::make_shared<book>();
};

}  // namespace waggle
