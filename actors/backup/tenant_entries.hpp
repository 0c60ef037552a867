#pragma once
// What backups write into a tenant's log: what they take of its storage, and collections that are built aside. Coroutines; any worker's.
#include <atomic>
#include <boost/asio/awaitable.hpp>

#include "actors/client/ledger.hpp"
#include "actors/metering/limits_source.hpp"
#include "actors/protocol/services.hpp"
#include "storage/backup/archive_reader.hpp"
#include "storage/log/precondition.hpp"

namespace waggle {

class tenant_entries {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  tenant_entries(node_services& node, ledger& book, limits_source& limits, const std::atomic<bool>& stop)
      : node_(node), book_(book), limits_(&limits), stop_(stop) {}
  /// Without quotas.
  tenant_entries(node_services& node, ledger& book, const std::atomic<bool>& stop) : node_(node), book_(book), stop_(stop) {}

  /// What its entries carry.
  boost::asio::awaitable<quota_limits> quota_of(tenant_id owner);
  /// QUOTA_EXCEEDED when the tenant may not have so much more.
  reply<void> hold(tenant_id owner, std::uint64_t backup_bytes);
  reply<collection_record> build_aside(tenant_id owner, collection_config config);
  reply<void> fill(const collection_record& aside, std::vector<point> points);
  reply<void> carry(const collection_record& aside, native::graph_piece piece);
  /// Reads one collection to its end, also when it can't be written. `aside`: null when it is left out. `watch` hears of each point.
  reply<void> pour(archive_reader& reader, const collection_record* aside, work_watch watch);
  /// What a collection has beside its configuration.
  struct belongings {
    std::string notes;
    std::uint64_t ttl_seconds = 0;
    std::vector<std::string> aliases;  ///< that nobody else has
    std::optional<precondition_op> only_if = {};  ///< of the collection that it replaces
    std::optional<std::string> description = {};  ///< instead of the one it was built with
  };
  /// What changed: points that came and went. QUOTA_EXCEEDED, COLLECTION_ALREADY_EXISTS: it is still aside.
  /// Likewise PRECONDITION_FAILED. A graph replaces an empty one even without `replace`.
  reply<write_outcome> take_place(tenant_context who, const collection_record& aside, std::string name, bool replace, const belongings& with);
  reply<void> drop(const collection_record& aside);
  /// A collection in its place. CONFLICT when its shards have gone on since their last changes had this sum.
  reply<void> drop_unchanged(tenant_id owner, collection_id collection, std::uint64_t last_seqs);
  /// What an interrupted restore has left.
  reply<void> drop_all_aside(tenant_context owner);
  /// Tries again while the node can't write.
  reply<write_outcome> enter(tenant_id owner, collection_id collection, std::vector<shard_ops> parts, bool grows);
  reply<write_outcome> enter_one(tenant_id owner, collection_id collection, operation what, bool grows);

 private:
  node_services& node_;
  ledger& book_;
  limits_source* const limits_ = nullptr;
  const std::atomic<bool>& stop_;
};

}  // namespace waggle
