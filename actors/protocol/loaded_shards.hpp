#pragma once
// The shards that hold memory on this node. An entry ends with its view cell. Owned by the node; any thread.
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "storage/types.hpp"

namespace waggle {

class view_cell;

class loaded_shards {
 public:
  using entry = std::pair<shard_key, std::weak_ptr<const view_cell>>;

  void add(const shard_key& key, const std::shared_ptr<const view_cell>& cell) {
    const std::lock_guard hold(lock_);
    entries_.emplace_back(key, cell);
  }

  std::vector<entry> list() {
    const std::lock_guard hold(lock_);
    std::erase_if(entries_, [](const entry& one) { return one.second.expired(); });
    return entries_;
  }

 private:
  std::mutex lock_;
  std::vector<entry> entries_;
};

}  // namespace waggle
