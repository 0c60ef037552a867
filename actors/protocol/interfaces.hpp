#pragma once
// THE MAP: every typed actor interface, one sentence per message.
//
//   session ──▶ tenant_directory ──▶ tenant ──▶ collection ──▶ shard × n        (the only road to data)
//                                       │            │            ▲
//                                       └────────────┴─▶ replication_group      (every write; sends deltas to live shards)
#include <caf/actor_addr.hpp>
#include <caf/typed_actor.hpp>
#include <concepts>

#include "actors/protocol/memory_messages.hpp"
#include "actors/protocol/messages.hpp"
#include "storage/apply/write_outcome.hpp"

namespace waggle {

class collection_reader;
class tenant_graph;
class view_cell;
struct collection_summary;
struct grant_tenant;

/// A message on a tenant's behalf carries its identity first.
template <class M>
concept names_its_tenant = requires(const M& m) {
  { m.who } -> std::convertible_to<const tenant_context&>;
};
template <class M, class Reply>
using asks = typename caf::replies_to<M>::template with<result<Reply>>;
template <class M, class Reply>
  requires names_its_tenant<M>
using asks_as_tenant = asks<M, Reply>;
template <class M>
using tells = typename caf::reacts_to<M>;

using shard_actor = caf::typed_actor<
    /// Loads the rows if they are not in memory; the cell shows the newest view from then on.
    asks_as_tenant<wake_shard, std::shared_ptr<const view_cell>>,
    /// Seals what is in memory into segment files.
    asks_as_tenant<flush_shard, bool>,
    /// Takes over what the state machine has written; acked when searches see it.
    asks<apply_delta, bool>,
    /// Whether it may end now; from then on it begins nothing by itself until it is used again.
    asks<is_at_rest, bool>,
    /// Deletes the shard's files and ends.
    tells<drop_shard>,
    /// Seals early, or unloads once its build has ended, unless it is woken before.
    tells<reclaim_memory>,
    /// How its graphs are built may have changed.
    tells<catalog_changed>,
    /// From the background: rows loaded, a segment built, a manifest on disk; time to see whether a build is due.
    tells<shard_loaded>, tells<segment_built>, tells<manifest_recorded>, tells<look_for_builds>,
    /// On a follower: the leader's files have replaced its own, or it has to build again.
    tells<segments_fetched>,
    /// From itself: others have had their turn, and a large delta goes on.
    tells<take_more_rows>>;

using collection_actor = caf::typed_actor<
    /// Gives what reading needs; with views, after waking the shards.
    asks_as_tenant<open_reader, std::shared_ptr<const collection_reader>>,
    /// Binds the command to shards and the log; answered when it is durable, applied and visible. Points of a collection that is spread are not
    /// written here: NOT_READY in the outcome, with the collection's record, and the command is as it was.
    asks_as_tenant<write_points, write_outcome>,
    asks_as_tenant<flush_points, bool>,
    /// Writes of points wait from now on, for so long or until the collection is spread; true when none is under way.
    asks_as_tenant<hold_points, bool>, tells<hold_is_over>,
    /// From a pool: a large log entry is encoded.
    tells<go_on>,
    /// Has its shards sealed, or unloaded once no reader is left.
    tells<reclaim_memory>,
    /// From the background: what a load will take. From its timer: loads and writes that wait for memory try again.
    tells<load_estimated>, tells<recheck_memory>,
    /// Whether it and its shards may end now.
    asks<is_at_rest, bool>,
    /// The catalog's news about this collection.
    tells<catalog_changed>>;

using tenant_actor = caf::typed_actor<
    asks_as_tenant<create_collection, write_outcome>,
    /// All collections by name.
    asks_as_tenant<list_collections, std::shared_ptr<const std::vector<std::shared_ptr<const collection_reader>>>>,
    asks_as_tenant<open_collection, std::shared_ptr<const collection_reader>>,
    asks_as_tenant<write_collection, write_outcome>,
    asks_as_tenant<flush_collection, bool>,
    asks_as_tenant<hold_collection, bool>,
    /// What it keeps in memory of its property graph; empty until a statement loads it.
    asks_as_tenant<open_graph, std::shared_ptr<tenant_graph>>,
    /// From the replication group: a collection was made, changed or dropped; acked before the writer is answered.
    asks<catalog_changed, bool>,
    /// Ends, with all that is awake below it, if nothing is under way; the next request finds a new one.
    asks<hibernate, bool>,
    /// Refuses every request from now on as if the tenant were not there, and goes on hearing the catalog.
    asks<close_door, bool>,
    /// Passed on to the collection, if that is open.
    tells<reclaim_memory>,
    tells<tenant_loaded>, tells<look_at_idleness>>;

using tenant_directory_actor = caf::typed_actor<
    /// The tenant's actor, activated if it slept.
    asks_as_tenant<open_tenant, tenant_actor>,
    /// A capability for background work, without loading the tenant; refused while the tenant is barred.
    asks<grant_tenant, tenant_context>,
    /// True when it sleeps now; false while something is under way.
    asks<hibernate_tenant, bool>,
    /// Passed on to the tenant, if that is loaded.
    tells<reclaim_memory>,
    asks<wake_tenant, bool>,
    asks<which_are_awake, std::vector<bool>>,
    /// No request gets in from now on: TENANT_NOT_FOUND.
    asks<bar_tenant, bool>,
    /// Answered when the tenant's actor is gone.
    asks<end_tenant, bool>,
    asks<admit_tenant, bool>,
    /// No request of its tenants gets in from now on: NOT_READY. Answered with those who have an actor.
    asks<close_group, std::vector<tenant_id>>,
    asks<reopen_group, bool>>;
/// For headers that only declare it forward, which an alias does not allow.
struct directory_handle {
  tenant_directory_actor actor;
};

using quota_ledger_actor = caf::typed_actor<
    /// Applies the tenant's rate limits and monthly quota, and counts the request; usually by `ask_now`.
    asks<struct admit_request, struct ledger_decision>,
    /// What was admitted in each rate window.
    asks<struct read_rate_use, struct rate_use>,
    /// Leaves its counts with its supervisor and ends, unless a request came meanwhile.
    tells<hibernate>>;

using usage_reporter_actor = caf::typed_actor<
    /// Queues the group's tenants that have unacknowledged usage.
    asks<struct report_backlog, bool>,
    /// From a task that has a free lane: the tenant to report next.
    asks<struct claim_report, tenant_id>,
    /// From that task: whether HiveHub has acknowledged everything.
    tells<struct report_finished>,
    /// From its timer: queues the tenants whose reports failed.
    tells<struct retry_reports>>;

/// From now on the shard gets every delta of its key; sent by the shard itself before it reads the store.
struct attach_shard {
  shard_key key;
  shard_actor shard;
};
struct detach_shard {
  shard_key key;
  caf::actor_addr shard;  ///< another one may have taken its place
};
struct attach_tenant {
  tenant_id owner;
  tenant_actor tenant;
};
struct detach_tenant {
  tenant_id owner;
  caf::actor_addr tenant;
};

using replication_group_actor = caf::typed_actor<
    /// Durable on a quorum, committed, applied, visible: then answered.
    asks<propose, write_outcome>,
    /// From the other nodes: what their cores say.
    asks<peer_said, bool>,
    asks<change_member, bool>,
    asks<group_is_elsewhere, bool>,
    asks<attach_shard, bool>,
    asks<attach_tenant, bool>,
    tells<detach_shard>, tells<detach_tenant>,
    /// Answered when nothing of what was applied up to that entry is left in the log, in memory or as keys of the store.
    asks<forget_log, bool>,
    /// Answered when it has begun.
    asks<exchange_state, bool>,
    asks<show_state, bool>,
    tells<go_on>>;

class durable_job;
/// One per tenant that has a job, and one for the cluster (actors/jobs).
using job_runner_actor = caf::typed_actor<
    /// This job asks for its slot, has been given a body to run, or has ended. The runner answers through the job.
    tells<std::shared_ptr<durable_job>>>;

struct control_event;
using cluster_controller_actor = caf::typed_actor<
    /// A tick, or the end of a batch of effects: it takes the next step in membership, placement and tenant moves.
    tells<control_event>>;

}  // namespace waggle

WAGGLE_MESSAGE(waggle::attach_shard)
WAGGLE_MESSAGE(waggle::detach_shard)
WAGGLE_MESSAGE(waggle::attach_tenant)
WAGGLE_MESSAGE(waggle::detach_tenant)
