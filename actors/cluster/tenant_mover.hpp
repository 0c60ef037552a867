#pragma once
// The I/O of tenant moves (move_protocol.hpp): operators' commands, and the protocol's effects. Owned by `cluster_controller`; any worker.
#include "actors/cluster/move_witness.hpp"
#include "actors/cluster/placer.hpp"
#include "cluster/control/effects.hpp"

namespace waggle {

class tenant_mover {
 public:
  struct parts {
    membership& members;
    ledger& entries;
    node_records& records;
    const placer& places;
    const move_book& book;
    move_witness& witness;
    metric_registry& metrics;
  };
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;

  explicit tenant_mover(parts with);

  const move_book& book() const { return with_.book; }
  /// Where the tenant can go to be led by that node, with fewest replicas to copy. None: the node leads it already, or no group but 0.
  std::optional<group_id> group_for(const tenant_id& tenant, std::uint64_t node) const;
  /// On record when this returns. CONFLICT: another tenant or one of the two groups is moving, a node drains, or does not answer.
  /// With `keep_replicas`, both groups stay on each other's nodes afterwards, ready for the next move.
  reply<void> begin(tenant_id tenant, group_id to, bool keep_replicas = false);
  /// CONFLICT: it is too late.
  reply<void> cancel(tenant_id tenant);

  reply<void> write(const effect::write_records& what);
  reply<void> say(const effect::log_residence& step);
  /// "": all have said yes.
  boost::asio::awaitable<std::string> ask_all(const move_question& asked);

 private:
  const group_set& groups() const { return with_.members.groups(); }

  const parts with_;
  counter_cell &completed_, &failed_;
  histogram_cell& cutover_;
};

}  // namespace waggle
