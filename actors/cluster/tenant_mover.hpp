#pragma once
// Moves one tenant into another group, where group 0 is led (ADR 0033). Each phase is on record before it begins, and each step may be taken
// again, so whoever leads next goes on.
//
//   gathering   both groups on the same nodes ─▶ new group: "expected" ─▶ all nodes prepared?
//   crossing    requests wait ─▶ all nodes quiet? ─▶ old group: "released" ─▶ do all nodes have that on disk?
//   decided     the home, which is the old one if any node said no: "here"
//   settling    requests go on; the other group: "gone"; replicas go back to where they were
//
// Owned by the node; coroutines on its first context.
#include <atomic>

#include "actors/cluster/move_witness.hpp"
#include "actors/cluster/placer.hpp"

namespace waggle {

class tenant_mover {
 public:
  struct parts {
    runtime& rt;
    membership& members;
    ledger& entries;
    node_records& records;
    const placement_book& placements;
    const placer& places;
    const move_book& book;
    move_witness& witness;
    const clock& time;
    metric_registry& metrics;
  };
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;

  explicit tenant_mover(parts with);

  void start();
  void stop() { stopping_ = true; }

  const move_book& book() const { return with_.book; }
  /// Where the tenant can go to be led by that node, with fewest replicas to copy. None: the node leads it already, or no group but 0.
  std::optional<group_id> group_for(const tenant_id& tenant, std::uint64_t node) const;
  /// On record when this returns. CONFLICT: another tenant or one of the two groups is moving, a node drains, or does not answer.
  reply<void> begin(tenant_id tenant, group_id to);
  /// CONFLICT: it is too late.
  reply<void> cancel(tenant_id tenant);

 private:
  const group_set& groups() const { return with_.members.groups(); }
  boost::asio::awaitable<void> run();
  /// Up to the next record. A failure: it is tried again.
  reply<void> advance(tenant_move move);
  reply<void> gather(tenant_move move);
  reply<void> cross(tenant_move move);
  reply<void> settle(tenant_move move);
  reply<void> end(tenant_move move);
  reply<void> write(const tenant_move& move, std::vector<operation> with = {});
  /// Writes that need not change anything are left out.
  void place(group_id group, const node_numbers& nodes, std::vector<operation>& changes) const;
  reply<void> say(group_id group, const tenant_move& move, residence::stage step);
  /// "": all have said yes.
  boost::asio::awaitable<std::string> ask_all(const tenant_move& move, move_question::kind what);
  /// "": there is none.
  std::string missing_node() const;
  boost::asio::awaitable<void> say_all_again();

  const parts with_;
  counter_cell &completed_, &failed_;
  histogram_cell& cutover_;
  std::atomic<bool> stopping_{false};
};

}  // namespace waggle
