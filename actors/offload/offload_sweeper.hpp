#pragma once
// Goes through the tenants' accounts in rounds. Every node deletes the files of offloaded collections. A tenant's
// leader offloads it when it is idle, finishes what a crash has interrupted, onloads for expiry, renews the leases
// of the objects that it needs, and deletes released ones when their leases have ended. One task; `delete_garbage` is
// for any coroutine.
#include <functional>
#include <map>
#include <set>

#include "actors/offload/object_leases.hpp"
#include "actors/offload/offloader.hpp"
#include "actors/offload/onloader.hpp"
#include "storage/apply/tenant_record.hpp"

namespace waggle {

class offload_sweeper {
 public:
  struct parts {
    offload_context& with;
    fetch_cache& cache;
    offloader& offloads;
    onloader& onloads;
    std::int64_t idle_ms;  ///< 0: only an operator offloads
    std::int64_t retention_ms;
    std::function<std::int64_t(const tenant_id&)> erased_ms;
    std::function<bool()> is_paused;
  };
  offload_sweeper(parts given, metric_registry& metrics);

  boost::asio::awaitable<void> run();
  /// All of an erased tenant's objects, whatever their leases say.
  offload_reply<void> delete_garbage(tenant_id owner);

 private:
  struct tenant_line {
    tenant_id owner;
    tenant_record account;
    bool is_idle;
  };
  /// The last automatic offload of a tenant that still has points on disk.
  struct attempt {
    job_handle job;
    std::int64_t began_us = 0;
  };
  /// Blocking, as are the next two. The tenants that this node leads and that have objects or are idle.
  result<std::vector<tenant_line>> scan();
  void delete_local_files(const tenant_id& owner, const tenant_record& account) const;
  void delete_fetched_files() const;

  void show(const std::vector<tenant_line>& lines);
  offload_reply<void> tend(const tenant_line& line, const bucket_object& object);
  offload_reply<void> tend_garbage(tenant_id owner, const bucket_object& object);
  bool is_erased(const tenant_id& owner, const bucket_object& object) const;
  offload_reply<bool> has_expired_points(tenant_id owner, const bucket_object& object);
  offload_reply<void> delete_object(tenant_id owner, bucket_object object);
  /// Waits until few offloads are running. False at `until_us`, or when the node stops.
  boost::asio::awaitable<bool> await_room(std::int64_t until_us);
  boost::asio::awaitable<void> offload_idle(const std::vector<tenant_line>& lines);
  void forget_all_but(const std::vector<tenant_line>& lines);

  const parts parts_;
  offload_context& with_;
  object_leases leases_;
  gauge_cell &tenants_, &blocked_, &garbage_;
  metric_family& bytes_;
  std::map<tenant_id, attempt> attempts_;
  std::map<object_id, std::int64_t> next_expiry_ms_;
  std::map<object_id, std::int64_t> retry_at_us_;
  std::set<object_id> deleted_once_;  ///< abandoned ones
};

}  // namespace waggle
