#pragma once
// Every node's part in a tenant's move (ADR 0033): who leads it asks three times, and goes on only when all nodes have said yes.
// Owned by the node; coroutines on its contexts.
#include <boost/asio/awaitable.hpp>
#include <functional>

#include "actors/cluster/move_book.hpp"
#include "actors/cluster/state_copy.hpp"
#include "actors/runtime/runtime.hpp"
#include "storage/apply/residence.hpp"

namespace waggle {

class handover_gate;
class warm_replicas;

std::string write_move_question(const move_question& asked);

class move_witness {
 public:
  struct parts {
    runtime& rt;
    kv_store& kv;
    const group_set& groups;
    move_book& book;
    state_copy& copies;
    tenant_directory_actor directory;
    std::uint64_t self;
    std::function<bool(const tenant_id&)> has_requests;
    warm_replicas& warm;
    /// Rolls back the tenant's open graph transactions, and ends its statements in batches.
    std::function<void(const tenant_id&)> end_transactions;
    handover_gate& handovers;
  };
  explicit move_witness(parts with) : with_(std::move(with)) {}

  /// "": yes. Else why it was not so within a second, for the operator. CORRUPT_DATA: it is no question.
  boost::asio::awaitable<result<std::string>> answer(std::string question);

 private:
  using objection = boost::asio::awaitable<std::string>;
  objection look(move_question asked);
  objection look_at_group(const tenant_move& move, group_id id, std::optional<residence::stage> wanted);
  /// Only the leader of the old group knows.
  bool awaits_warm_replica(const tenant_id& tenant) const;
  objection let_go(const tenant_move& move);

  const parts with_;
};

}  // namespace waggle
