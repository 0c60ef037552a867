#pragma once
// Says how long an object stays in the bucket. The log alone cannot: a replica that missed an onload may be the only
// survivor, and a copy of a data directory has a log of its own. So whoever needs an object keeps a lease beside it,
// and an object is deleted only when its lease has ended (ADR 0123). The sweeper's task only, except for `remove`.
#include <map>
#include <set>

#include "actors/offload/offload_context.hpp"
#include "storage/apply/bucket_object.hpp"

namespace waggle {

class object_leases {
 public:
  object_leases(offload_context& with, std::int64_t retention_ms) : with_(with), retention_ms_(retention_ms) {}

  /// Writes the lease once a quarter of it has passed. An object's last change of state counts as a renewal.
  offload_reply<void> renew(tenant_id owner, bucket_object object);
  /// As far as this node knows without asking the bucket.
  bool is_kept(const bucket_object& object) const { return left_ms(object) > 0; }
  offload_reply<bool> has_ended(tenant_id owner, bucket_object object);
  offload_reply<void> remove(tenant_id owner, object_id id) const;
  void forget_all_but(const std::set<object_id>& objects);

 private:
  std::int64_t left_ms(const bucket_object& object) const;

  offload_context& with_;
  const std::int64_t retention_ms_;
  std::map<object_id, std::int64_t> ends_ms_;  ///< as last written or read
};

}  // namespace waggle
