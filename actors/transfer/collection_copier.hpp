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
#include "storage/backup/migration_plan.hpp"
#include "storage/backup/tenant_view.hpp"

namespace waggle {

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
  };

  collection_copier(node_services& node, tenant_entries& entries, durable_job& job, tenant_context from, tenant_context to)
      : node_(node), entries_(entries), job_(job), from_(from), to_(to) {}

  /// The target has the collection, whole, or nothing of it. COLLECTION_ALREADY_EXISTS.
  reply<void> copy(const tenant_view& view, const collection_record& source, collection_move& move, const employer& by);
  /// The same, and then the source goes; what was begun earlier is ended. CONFLICT when the source is written to all the time.
  reply<void> hand_over(collection_move& move, const employer& by);
  /// Whether a copy that was begun earlier is in its place. What is left of one that is not is cleared away.
  reply<bool> is_in_place(collection_move& move);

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
  reply<content> hash(point_cursor& points);
  /// The copy, while it has no name. Both sides were found to have the same.
  reply<content> fill(const tenant_view& view, const collection_record& source, const collection_record& aside, const employer& by);
  reply<void> copy_unless(std::optional<std::uint64_t> written, const tenant_view& view, const collection_record& source, collection_move& move,
                          const employer& by);
  /// True: the target has all that is worth keeping. False: it had less, and has nothing of it now.
  reply<bool> settle(const sight& source, collection_move& move);

  node_services& node_;
  tenant_entries& entries_;
  durable_job& job_;
  const tenant_context from_, to_;
};

}  // namespace waggle
