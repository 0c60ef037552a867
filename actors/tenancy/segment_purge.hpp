#pragma once
// Has every segment file rewritten that holds a deleted or overwritten row (ADR 0070). Owned by the disk reclaimer, and
// used by one of its tasks at a time.
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <memory>
#include <set>
#include <string>

#include "actors/client/tenant_grants.hpp"
#include "actors/protocol/groups.hpp"
#include "actors/protocol/services.hpp"

namespace waggle {

class collection_reader;

class segment_purge {
 public:
  segment_purge(node_services& node, const group_set& groups, const tenant_grants& grants,
                tenant_directory_actor directory, const std::atomic<bool>& stop)
      : node_(node), groups_(groups), grants_(grants), directory_(std::move(directory)), stop_(stop) {}

  /// Returns when the files are gone, or with the first failure after trying all. It skips shards that fetch their
  /// files from a leader.
  boost::asio::awaitable<result<void>> run();

  struct loaded {
    tenant_actor tenant;
    std::shared_ptr<const collection_reader> reader;
  };
  /// Only a loaded shard rewrites files.
  boost::asio::awaitable<result<loaded>> load(tenant_context who, std::string collection);

 private:
  boost::asio::awaitable<result<void>> purge_tenant(tenant_id owner);
  boost::asio::awaitable<result<void>> rewrite(tenant_context who, std::string collection, std::set<std::string> paths);

  node_services& node_;
  const group_set& groups_;
  const tenant_grants& grants_;
  tenant_directory_actor directory_;
  const std::atomic<bool>& stop_;
};

}  // namespace waggle
