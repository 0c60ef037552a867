#pragma once
// Decides when a shard has settled enough to store its vectors once (ADR 0084). Owned by the disk reclaimer, and used
// by one of its tasks only.
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <filesystem>
#include <map>
#include <vector>

#include "actors/client/tenant_grants.hpp"
#include "actors/data/shared_vectors.hpp"
#include "actors/protocol/services.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {

class vector_sharing {
 public:
  vector_sharing(node_services& node, const tenant_grants& grants, bool enabled, std::atomic<bool>& stop);

  /// Handles shards that are due; with `everything`, all shards, however little is gained. Adds to `freed` what the
  /// Raft logs may still hold.
  boost::asio::awaitable<void> step(bool everything, std::vector<kv_garbage>& freed);

 private:
  struct appointment {
    std::int64_t since_us = 0, due_us = 0;
    int failures = 0;
  };

  /// These two block.
  std::vector<shard_key> find_all(bool everything) const;
  std::vector<shard_key> find_with_deleted_files();

  void schedule(const shard_key& shard);
  void postpone_building();
  boost::asio::awaitable<void> settle(shard_key shard, sharing_mode mode, std::vector<kv_garbage>& freed);

  node_services& node_;
  const tenant_grants& grants_;
  const bool enabled_;
  std::atomic<bool>& stop_;
  bool has_searched_ = false;
  std::map<shard_key, appointment> pending_;
  /// Many services delete a shard's files. Looking for the files covers them all.
  std::map<shard_key, std::vector<std::filesystem::path>> watched_;
  shard_key next_watched_;
};

}  // namespace waggle
