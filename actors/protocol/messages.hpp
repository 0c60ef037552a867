#pragma once
// One struct per message, named for the act. They stay inside the process: none of them can be serialised, so identity
// and memory never cross a wire by accident. Handlers take them by const&; what must be moved travels in a shared_ptr.
// Every message on a tenant's behalf begins with `who`, which has no default: a sender can't leave it out.
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/runtime/message.hpp"
#include "base/error.hpp"
#include "base/names.hpp"
#include "base/tenant_context.hpp"
#include "cluster/control/group_member.hpp"
#include "storage/apply/fwd.hpp"
#include "storage/kv/fwd.hpp"
#include "storage/log/collection_config.hpp"
#include "storage/log/quota_limits.hpp"
#include "storage/shard/shard_config.hpp"

namespace waggle {

struct group_news;
struct write_command;

// → tenant_directory
struct open_tenant {
  tenant_context who;
};

/// What the node does with a tenant, on nobody's behalf.
struct hibernate_tenant {
  tenant_id owner;
};
struct wake_tenant {
  tenant_id owner;
};
struct which_are_awake {
  std::shared_ptr<const std::vector<tenant_id>> tenants;
};
struct bar_tenant {
  tenant_id owner;
};
struct end_tenant {
  tenant_id owner;
};
struct admit_tenant {
  tenant_id owner;
};
/// All tenants that are at home in a replication group.
struct close_group {
  group_id group;
};
struct reopen_group {
  group_id group;
};

// → tenant
struct create_collection {
  tenant_context who;
  std::shared_ptr<const collection_config> config;
  std::string notes;  ///< of front ends
  std::string request_key;
  std::uint64_t fingerprint = 0;
  quota_limits limits;
};
struct list_collections {
  tenant_context who;
};
struct open_collection {
  tenant_context who;
  std::string name;
  bool views = true;  ///< false: catalog and points only, the shards stay asleep
  std::int64_t deadline_us = 0;  ///< as in write_command
};
struct write_collection {
  tenant_context who;
  std::string name;
  std::shared_ptr<write_command> command;
};
struct flush_collection {
  tenant_context who;
  std::string name;
};
struct hold_collection {
  tenant_context who;
  std::string name;
  int ms = 0;  ///< 0: no longer
};
struct open_graph {
  tenant_context who;
};
struct catalog_changed {
  std::shared_ptr<const catalog_change> change;
};
struct tenant_loaded {
  std::shared_ptr<result<std::vector<collection_record>>> catalog;
};

struct hibernate {};
struct close_door {};
struct look_at_idleness {};

// → collection
struct open_reader {
  tenant_context who;
  bool views = true;
  std::int64_t deadline_us = 0;
};
struct write_points {
  tenant_context who;
  std::shared_ptr<write_command> command;
};
struct flush_points {
  tenant_context who;
};
struct hold_points {
  tenant_context who;
  int ms = 0;
};
struct hold_is_over {
  std::uint64_t number = 0;
};
struct is_at_rest {};

// → shard
struct wake_shard {
  tenant_context who;
};
struct flush_shard {
  tenant_context who;
};
struct apply_delta {
  std::shared_ptr<shard_delta> delta;
};
struct drop_shard {};  ///< the collection is gone: release the files
struct shard_loaded {
  std::shared_ptr<struct loaded_shard> shard;
};
struct segment_built {
  std::shared_ptr<struct finished_build> build;
};
struct manifest_recorded {
  std::shared_ptr<struct recorded_manifest> manifest;
};
struct segments_fetched {
  std::shared_ptr<const open_segments> files;
};
struct look_for_builds {};
struct take_more_rows {};

// → replication_group
/// One encoded entry that wants to be durable, committed and applied.
struct propose {
  tenant_id owner;
  std::shared_ptr<std::string> entry;
  bool grows = true;  ///< false for deletes: allowed on a full disk
  bool from_peer = false;  ///< another node asks, because it takes this one for the leader: it goes no further
};
/// From another node's raft core to this one's.
struct peer_said {
  std::uint64_t peer = 0;
  std::shared_ptr<const std::vector<std::string>> messages;
};
/// From the node that leads the group, where this one has no part in it.
struct group_is_elsewhere {
  std::shared_ptr<const group_news> news;
};
struct forget_log {
  log_index upto;
};
/// Another state takes the place of the group's on this node. `how` may block, is repeated until it succeeds, and the group stands still
/// meanwhile.
struct exchange_state {
  std::shared_ptr<const std::function<result<void>()>> how;
  bool only_dismissed = false;  ///< CONFLICT when the node has a part in the group
};
/// The state as it is behind the entry at `index` and before the next, which every replica has alike. Answered when it has come; CONFLICT: it is
/// over; NOT_READY: it did not come in time.
struct show_state {
  std::uint64_t index = 0;
  std::int64_t until_us = 0;  ///< steady clock
  std::shared_ptr<const std::function<void(std::shared_ptr<kv_snapshot>)>> to;
};
/// From the pool or the clock: what must run on the group's own thread.
struct go_on {
  std::shared_ptr<std::function<void()>> with;
};

}  // namespace waggle

WAGGLE_MESSAGE(waggle::open_tenant)
WAGGLE_MESSAGE(waggle::hibernate_tenant)
WAGGLE_MESSAGE(waggle::wake_tenant)
WAGGLE_MESSAGE(waggle::which_are_awake)
WAGGLE_MESSAGE(waggle::bar_tenant)
WAGGLE_MESSAGE(waggle::end_tenant)
WAGGLE_MESSAGE(waggle::admit_tenant)
WAGGLE_MESSAGE(waggle::close_group)
WAGGLE_MESSAGE(waggle::reopen_group)
WAGGLE_MESSAGE(waggle::create_collection)
WAGGLE_MESSAGE(waggle::list_collections)
WAGGLE_MESSAGE(waggle::open_collection)
WAGGLE_MESSAGE(waggle::write_collection)
WAGGLE_MESSAGE(waggle::flush_collection)
WAGGLE_MESSAGE(waggle::hold_collection)
WAGGLE_MESSAGE(waggle::open_graph)
WAGGLE_MESSAGE(waggle::catalog_changed)
WAGGLE_MESSAGE(waggle::tenant_loaded)
WAGGLE_MESSAGE(waggle::hibernate)
WAGGLE_MESSAGE(waggle::close_door)
WAGGLE_MESSAGE(waggle::look_at_idleness)
WAGGLE_MESSAGE(waggle::open_reader)
WAGGLE_MESSAGE(waggle::write_points)
WAGGLE_MESSAGE(waggle::flush_points)
WAGGLE_MESSAGE(waggle::hold_points)
WAGGLE_MESSAGE(waggle::hold_is_over)
WAGGLE_MESSAGE(waggle::is_at_rest)
WAGGLE_MESSAGE(waggle::wake_shard)
WAGGLE_MESSAGE(waggle::flush_shard)
WAGGLE_MESSAGE(waggle::apply_delta)
WAGGLE_MESSAGE(waggle::drop_shard)
WAGGLE_MESSAGE(waggle::shard_loaded)
WAGGLE_MESSAGE(waggle::segment_built)
WAGGLE_MESSAGE(waggle::manifest_recorded)
WAGGLE_MESSAGE(waggle::segments_fetched)
WAGGLE_MESSAGE(waggle::look_for_builds)
WAGGLE_MESSAGE(waggle::take_more_rows)
WAGGLE_MESSAGE(waggle::propose)
WAGGLE_MESSAGE(waggle::peer_said)
WAGGLE_MESSAGE(waggle::change_member)
WAGGLE_MESSAGE(waggle::group_is_elsewhere)
WAGGLE_MESSAGE(waggle::forget_log)
WAGGLE_MESSAGE(waggle::exchange_state)
WAGGLE_MESSAGE(waggle::show_state)
WAGGLE_MESSAGE(waggle::go_on)
