#pragma once
// Gives a collection to another tenant, by copying it through the log. Made for one collection, by the job that it is part of.
//
//   named "migration-…" ─▶ points, page by page ─▶ both sides have the same digest ─▶ renamed: now it is the owner's
//
// Each step may be done twice: what was interrupted goes on behind the last point that is there.
#include <boost/asio/awaitable.hpp>
#include <functional>

#include "actors/client/ledger.hpp"
#include "actors/data/collection_reader.hpp"
#include "actors/jobs/durable_job.hpp"
#include "actors/metering/limits_source.hpp"
#include "actors/protocol/services.hpp"
#include "actors/transfer/stored_collection.hpp"
#include "storage/backup/migration_plan.hpp"

namespace waggle {

class collection_transfer {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  /// Writes a move down; it is durable when this returns.
  using note = std::function<reply<void>(collection_move)>;

  /// `to` is TENANT_NOT_FOUND for a tenant that is being erased: it gets nothing, and its erasure removes any copy.
  collection_transfer(node_services& node, ledger& book, limits_source& limits, durable_job& job, tenant_context from, result<tenant_context> to)
      : node_(node), book_(book), limits_(limits), job_(job), from_(from), to_(std::move(to)) {}

  /// `move` is noted as it changes. COLLECTION_ALREADY_EXISTS: the owner has one of that name. Any failure leaves what there is.
  reply<void> copy(std::string plan, collection_move& move, note write_down);
  /// The owner loses the copy, complete or not.
  reply<void> drop_copy(std::string plan, collection_move& move);
  /// CONFLICT when the source is not what was copied any more.
  reply<void> delete_source(const collection_move& move);
  /// All of it at once: the collection changes hands, or stays where it is. CONFLICT when it was written to meanwhile.
  reply<collection_summary> hand_over(collection_move move);

 private:
  reply<std::optional<collection_record>> find_copy(std::string plan, const collection_move& move);
  reply<collection_record> make_copy(std::string plan, const collection_record& source, const collection_move& move);
  reply<void> fill(const collection_record& source, const collection_record& copy, const quota_limits& limits);
  reply<point_digest> digest(tenant_context owner, const collection_record& of);
  /// Of the given part of a collection, or 0; tries again while the node can't write.
  reply<write_outcome> enter(const tenant_id& owner, collection_id collection, shard_ops part, quota_limits limits, bool grows);

  node_services& node_;
  ledger& book_;
  limits_source& limits_;
  durable_job& job_;
  const tenant_context from_;
  const result<tenant_context> to_;
};

}  // namespace waggle
