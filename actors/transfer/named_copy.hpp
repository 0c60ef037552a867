#pragma once
// A partial copy that an earlier release has left under a `migration-…` name. Its owner has been metered for its
// points, so it is completed in place instead of being copied again. Coroutines; any worker's.
#include "actors/backup/tenant_entries.hpp"
#include "actors/jobs/durable_job.hpp"

namespace waggle {

/// Lives in its job's coroutine, as do the arguments of its functions.
class named_copy {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;

  named_copy(node_services& node, tenant_entries& entries, durable_job& job, tenant_context owner,
             collection_record copy)
      : node_(node), entries_(entries), job_(job), owner_(owner), copy_(std::move(copy)) {}

  /// Whether the two differ only in what can be changed.
  bool can_become(const collection_record& source) const;
  /// Writes only the settings and points that differ, and verifies all. CONFLICT if the copy keeps being written to.
  reply<void> complete(tenant_context from, const collection_record& source);
  /// With the source's aliases that its owner does not use.
  reply<void> rename(const std::string& name, const collection_record& source);

 private:
  /// Operations on the collection itself, in one entry.
  reply<void> change(std::vector<operation> ops);
  /// Writes the differences. Returns the digest of the source's points as they were read.
  reply<std::string> repair(tenant_context from, const collection_record& source);
  reply<std::string> digest();

  node_services& node_;
  tenant_entries& entries_;
  durable_job& job_;
  const tenant_context owner_;
  const collection_record copy_;
};

}  // namespace waggle
