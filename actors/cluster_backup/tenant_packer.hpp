#pragma once
// What one node does for a backup of the whole cluster: a tenant that it leads goes into a file, or comes out of one. Nobody is woken, and
// no quota, no bill and no list of the tenant's own backups knows of it. Coroutines; any worker's. Owned by cluster_keeper.
//
//   pack:   all that was acknowledged ─▶ view of the store ─▶ native backup, read back
//   unpack: file read and checked ─▶ each collection built aside, compared, put in its place ─▶ usage as it was, none of it to be reported
#include "actors/backup/backup_threads.hpp"
#include "actors/backup/tenant_entries.hpp"
#include "actors/client/tenant_grants.hpp"
#include "actors/client/tenant_roll.hpp"
#include "storage/backup/archive_reader.hpp"
#include "storage/backup/cluster_manifest.hpp"
#include "storage/backup/work_watch.hpp"

namespace waggle {

class tenant_packer {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  /// All of it outlives the packer.
  struct parts {
    node_services& node;
    ledger& book;
    tenant_roll& roll;
    archive_reader::bounds bounds;
    const tenant_grants& grants;
    const std::atomic<bool>& stop;
  };
  explicit tenant_packer(parts with)
      : with_(std::move(with)),
        entries_(with_.node, with_.book, with_.stop),
        pace_(0, [&rt = with_.node.rt] { return has_no_core_left(rt); }) {}

  /// NOT_READY: this node does not lead the tenant. TENANT_UNAVAILABLE: its data can't be read; a damaged collection is named.
  reply<saved_tenant> pack(std::string backup, tenant_id tenant, std::filesystem::path into);
  /// May be repeated: what is there already, point by point, stays. CONFLICT: a collection of that name has other points.
  reply<void> unpack(std::string backup, saved_tenant saved, std::filesystem::path from);

 private:
  reply<void> wait_for_all(tenant_id tenant);
  reply<void> bring_collections(const saved_tenant& saved, std::filesystem::path from);
  reply<void> bring_one(tenant_context who, const saved_tenant& saved, archive_reader& reader, const archived_collection& one);
  reply<void> adopt_uuid(const collection_record& placed, const saved_tenant& saved);
  reply<void> bring_usage(const std::string& backup, const saved_tenant& saved);
  /// HiveHub is not told again what it was told by the cluster that is gone.
  reply<void> settle_usage(tenant_id tenant);

  const parts with_;
  tenant_entries entries_;  ///< what a tenant had it gets back, whatever it may have now
  reading_pace pace_;
};

}  // namespace waggle
