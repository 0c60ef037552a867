#pragma once
// Snapshots that stand in for the present while some keys are rewritten in several batches (ADR 0119). Owned by the
// store, which drops them when it is opened again. Any thread; nothing here blocks.
#include <algorithm>
#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

namespace waggle {

class kv_snapshot;

class held_snapshots {
 public:
  using snapshot = std::shared_ptr<const kv_snapshot>;
  /// The snapshot is held while this lives.
  using hold = std::shared_ptr<void>;

  /// No held prefix may begin with another one.
  static hold put(const std::shared_ptr<held_snapshots>& into, std::string prefix, snapshot at) {
    const auto* own = at.get();
    into->change([&](by_prefix& all) { all.insert_or_assign(prefix, std::move(at)); });
    const auto release = [weak = std::weak_ptr(into), prefix = std::move(prefix), own](void* /*none*/) {
      const auto is_own = [&](const auto& one) { return one.first == prefix && one.second.get() == own; };
      if (const auto held = weak.lock()) held->change([&](by_prefix& all) { std::erase_if(all, is_own); });
    };
    return {nullptr, release};
  }
  void clear() {
    change([](by_prefix& all) { all.clear(); });
  }

  /// Null: the present is whole for this key.
  snapshot find(std::string_view key) const {
    if (empty_) return nullptr;
    const std::lock_guard guard(lock_);
    auto found = all_.upper_bound(key);
    if (found == all_.begin()) return nullptr;
    --found;
    return key.starts_with(found->first) ? found->second : nullptr;
  }
  /// Read it before `find`. If it has not changed after a read, that read saw no half of a rewrite.
  std::uint64_t version() const { return version_; }

 private:
  using by_prefix = std::map<std::string, snapshot, std::less<>>;

  template <class Change>
  void change(Change how) {
    const std::lock_guard guard(lock_);
    how(all_);
    empty_ = all_.empty();
    ++version_;
  }

  mutable std::mutex lock_;
  by_prefix all_;
  std::atomic<bool> empty_{true};
  std::atomic<std::uint64_t> version_{0};
};

}  // namespace waggle
