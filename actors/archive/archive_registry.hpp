#pragma once
// The node records about the archive, in memory (docs/internals/formats/archive.md). Group 0 hands in each change
// before its writer is answered. Any thread.
#include <map>
#include <mutex>

#include "actors/runtime/async_event.hpp"
#include "storage/apply/record_change.hpp"
#include "storage/archive/object_codec.hpp"
#include "storage/kv/fwd.hpp"
#include "storage/log/fwd.hpp"

namespace waggle {

/// The cluster owns the archive while its newest owner object has one of the two tokens.
struct archive_claim {
  std::string token, previous;
  archive_timeline timeline;
  std::uint64_t version = 0;  ///< of the record
};

struct archive_restore {
  enum class phase : std::uint8_t { control, tenants, done };
  phase now = phase::control;
  std::uint64_t timeline = 0;  ///< that it began
  std::int64_t at_ms = newest_time;
  std::int64_t lost_ms = 0;               ///< from about then on, changes are lost
  std::vector<std::string> damaged = {};  ///< batches, whose parts are missing
  std::uint64_t version = 0;
};

/// A tenant whose data is still in the archive.
struct pending_tenant {
  std::uint64_t generation = 0;
  std::int64_t at_ms = newest_time;
  std::string error = {};  ///< why it stays there until an operator acts
};

/// The first two are written by version.
put_record_op record_of(const archive_claim& claim);
put_record_op record_of(const archive_restore& restore);
put_record_op record_of(const tenant_id& tenant, const pending_tenant& pending);
inline constexpr std::string_view pending_tenants_space = "archive_pending";

class archive_registry {
 public:
  /// Blocking; before group 0 starts.
  result<void> load(const kv_store& kv);
  void take(const std::vector<record_change>& changes);

  std::optional<archive_claim> claim() const;
  /// 0 without a claim.
  std::uint64_t timeline() const { return timeline_; }
  std::optional<archive_restore> restore() const;
  /// Until a restore has the control plane, nobody knows which tenants are pending.
  bool restores_control() const { return restores_control_; }
  std::size_t pending_count() const { return pending_count_; }
  std::optional<pending_tenant> pending(const tenant_id& tenant) const;
  /// Until `visit` returns false. It must not call the registry.
  void each_pending(function_ref<bool(const tenant_id&, const pending_tenant&)> visit) const;

  /// Entries of group 0: the last that changed the control stream, the last decision, and the last that is archived.
  std::uint64_t control_index() const { return control_index_; }
  std::uint64_t decision_index() const { return decision_index_; }
  std::uint64_t archived_index() const { return archived_index_; }

  mutable async_event changed;

 private:
  void take_own(const record_change& change);

  mutable std::mutex lock_;
  std::optional<archive_claim> claim_;
  std::optional<archive_restore> restore_;
  std::map<tenant_id, pending_tenant> pending_;
  std::atomic<std::uint64_t> timeline_{0}, control_index_{0}, decision_index_{0}, archived_index_{0};
  std::atomic<std::size_t> pending_count_{0};
  std::atomic<bool> restores_control_{false};
};

}  // namespace waggle
