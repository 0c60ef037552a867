#pragma once
// Entries in the log that are no client's request: usage that was read, reports that were sent, records of the node itself.
// Coroutines; any worker's.
#include <boost/asio/awaitable.hpp>
#include <vector>

#include "actors/protocol/groups.hpp"
#include "actors/runtime/runtime.hpp"
#include "base/clock.hpp"
#include "storage/log/fwd.hpp"

namespace waggle {

class spread_access;
struct node_services;

class ledger {
 public:
  ledger(const node_services& node, const group_set& groups, const clock& time) : node_(node), groups_(groups), time_(time) {}
  /// In the home group of `owner`, durable and applied. A failure says nothing about whether it happened: repeat it with the same `id`.
  /// `grows`: refused while the disk is full.
  boost::asio::awaitable<result<write_outcome>> enter(tenant_id owner, std::vector<operation> what, request_id id,
                                                      bool grows = false);
  /// A whole entry; its time is set here.
  boost::asio::awaitable<result<write_outcome>> enter(log_entry entry, bool grows);
  /// What tenants have read, all of them at home in `group`.
  boost::asio::awaitable<result<write_outcome>> enter_reads(group_id group, count_reads_op what, request_id id);
  /// In that group, whoever is at home there.
  boost::asio::awaitable<result<write_outcome>> enter_in(const group_set::group& group, log_entry entry, bool grows,
                                                         int deadline_ms = limits::ask_deadline_ms_max);
  /// The same at home, where a refusal is an outcome.
  boost::asio::awaitable<result<write_outcome>> offer(log_entry entry, bool grows, int deadline_ms);
  /// Who has shards give back the room that an entry needs (ADR 0046). Before the first entry.
  void reach_shards_by(spread_access& spread) { spread_ = &spread; }
  const group_set& groups() const { return groups_; }

 private:
  boost::asio::awaitable<result<write_outcome>> offer_in(const group_set::group& group, log_entry& entry, bool grows, int deadline_ms);
  const node_services& node_;
  const group_set& groups_;
  const clock& time_;
  spread_access* spread_ = nullptr;
};

}  // namespace waggle
