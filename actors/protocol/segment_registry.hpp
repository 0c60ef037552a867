#pragma once
// What shard actors and segment transfers know of each other (ADR 0065): which large shards this node has, which are
// loaded, and which get their files from a leader. Owned by `node_services`; any thread.
#include <chrono>
#include <condition_variable>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <vector>

#include "storage/shard/shard_config.hpp"

namespace waggle {

class view_cell;

/// A loaded shard. It is registered for as long as its actor holds this.
struct shard_handle {
  shard_key key;
  std::weak_ptr<const view_cell> cell;
  /// With files: the manifest has been replaced, and these of its files are open. Null: the shard may build again.
  std::function<void(std::shared_ptr<const open_segments>)> notify;
};

class segment_registry {
 public:
  using handle = std::shared_ptr<const shard_handle>;

  /// Only `take_unchecked` works before this call, which a single node leaves out. `leads` must not call the registry.
  void enable(std::function<bool(const tenant_id&)> leads);
  /// The shard's files may have changed, or it has been loaded.
  void note_change(const shard_key& key, const handle& loaded = nullptr);
  void forget(const shard_key& key);
  /// The shards that have changed since the last call, for the one service that stores their vectors once.
  std::set<shard_key> take_unchecked();

  struct changes {
    std::uint64_t cursor = 0;  ///< for the next call
    std::vector<shard_key> shards;
  };
  /// From 0: all shards.
  changes changed_since(std::uint64_t cursor) const;
  std::vector<handle> loaded();
  handle find(const shard_key& key) const;

  /// A shard that follows starts no build, unless this node leads its group.
  void set_follows(const shard_key& key, bool on);
  bool follows(const shard_key& key) const;

  /// Keeps other loads and transfers from changing the shard's files. Blocks; null if `patience` runs out.
  std::shared_ptr<void> lock_files(const shard_key& key, std::chrono::milliseconds patience);

 private:
  mutable std::mutex lock_;
  std::condition_variable unlocked_;
  std::function<bool(const tenant_id&)> leads_;
  std::uint64_t cursor_ = 0;
  std::map<shard_key, std::uint64_t> changed_at_;
  std::map<shard_key, std::weak_ptr<const shard_handle>> loaded_;
  std::set<shard_key> following_, locked_, unchecked_;
};

}  // namespace waggle
