#pragma once
// One collection of a tenant becomes another tenant's, too, or only that one's. Made by one attempt of a job.
//
//   a view of the store ─▶ built aside, through the target's log ─▶ same count and hash? ─▶ gets its name in one entry
//                                   handing over: ─▶ the source goes in one entry, unless it was written to since the view ─▶ again
//
// `collection_move` says how far it got: it is written down before each step that can't be found again otherwise.
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "actors/backup/tenant_entries.hpp"
#include "actors/jobs/durable_job.hpp"
#include "actors/transfer/stored_collection.hpp"
#include "storage/backup/migration_plan.hpp"
#include "storage/backup/tenant_view.hpp"

namespace waggle {

class snapshot_archive;

/// What passes by itself, or with this node: nothing is known about the collection then.
bool is_about_the_node(ec code);

class collection_copier {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  /// Who has the job that a collection is part of. Outlives the call.
  struct employer {
    /// A move is durably on record when this returns. CONFLICT: another node does the job now.
    std::function<reply<void>(const collection_move&)> write_down;
    /// Asked again and again: why the job has to end now.
    std::function<result<void>()> may_go_on;
    /// For the snapshots of a collection that goes. Null without backup.enabled.
    snapshot_archive* archive = nullptr;
    /// The copy replaces the target's collection of its name.
    bool overwrites = false;
  };

  collection_copier(node_services& node, tenant_entries& entries, durable_job& job, tenant_context from, tenant_context to)
      : node_(node), entries_(entries), job_(job), from_(from), to_(to) {}

  /// The target has the collection, whole, or nothing of it. COLLECTION_ALREADY_EXISTS.
  reply<void> copy(const tenant_view& view, const collection_record& source, collection_move& move, const employer& by);
  /// The same, and then the source goes; what was begun earlier is ended. CONFLICT when the source is written to all the time.
  reply<void> hand_over(collection_move& move, const employer& by);
  /// Whether a copy that was begun earlier is in its place. What is left of one that is not is cleared away.
  reply<bool> is_in_place(collection_move& move);

  // owner_changes.cpp. `plan` tells this job's unfinished copies from those of others.
  /// `copy` for a migration, whose records have a digest of their own (`migration_digest`). Also resumes one.
  reply<void> migrate(std::string plan, collection_move& move, const employer& by);
  /// `hand_over` without a record, in one try: CONFLICT when the source was written to meanwhile, and then it stays where it is.
  reply<void> change_owner(collection_move& move, const employer& by);
  /// The target loses the copy, complete or not.
  reply<void> drop_copy(std::string plan, collection_move& move);

 private:
  /// How many points there are, and their hash.
  using content = std::pair<std::uint64_t, std::string>;
  /// A collection as it is now, and what changes when it is written to.
  struct sight {
    std::uint64_t last_seqs = 0;
    tenant_view view;
    std::optional<collection_record> record;  ///< none: it is gone
  };
  reply<sight> look_at(tenant_context owner, collection_id collection, std::int64_t now_ms);
  /// Of all that is still to come.
  template <class Digest>
  reply<content> hash(point_cursor& points);
  /// The copy, while it has no name. Both sides were found to have the same.
  reply<content> fill(point_cursor& points, const collection_record& aside, const employer& by);
  /// Spares the copy the search for each point's neighbours (ADR 0040).
  reply<void> carry_graphs(const collection_record& source, const collection_record& aside, const employer& by);
  /// Stages, verifies and names the copy. With a `label`, the staged collection has that as its description.
  /// `digest` goes on record once the copy is complete.
  reply<void> copy_unless(std::optional<std::uint64_t> written, point_cursor& points, const collection_record& source, collection_move& move,
                          const employer& by, std::string_view label = {}, std::string_view digest = {});
  /// The same from the live store, if the target has the name free and room for it.
  reply<void> copy_stored(std::optional<std::uint64_t> written, const stored_collection& source, collection_move& move, const employer& by,
                          std::string_view label, std::string_view digest = {});
  /// True: the target has all that is worth keeping. False: it had less, and has nothing of it now.
  reply<bool> settle(const sight& source, collection_move& move);

  node_services& node_;
  tenant_entries& entries_;
  durable_job& job_;
  const tenant_context from_, to_;
};

}  // namespace waggle
