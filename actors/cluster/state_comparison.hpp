#pragma once
// Whether a group's replicas have the same state: who leads it asks all for a digest of what they have behind the same entry of the log, now and
// then. Who differs from the majority is named, and an operator has it copy the state anew: which of them is wrong, nobody here can know.
// Owned by the node; coroutines on its contexts.
#include "actors/cluster/membership.hpp"
#include "actors/cluster/state_copy.hpp"
#include "cluster/control/comparison_book.hpp"
#include "metrics/metrics.hpp"
#include "storage/apply/group_scan.hpp"

namespace waggle {

class state_comparison {
 public:
  struct parts {
    runtime& rt;
    membership& members;
    node_records& records;
    const comparison_book& book;
    state_copy& copies;
    kv_store& kv;
    const clock& time;
    std::int64_t every_us;  ///< each group; 0: never
    metric_registry& metrics;
  };
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;

  explicit state_comparison(parts with);

  void start();
  void stop() { tasks_.cancel(); }

  /// The member copies its replicas anew, one or all, each from who leads it, or when it leads itself from one that is not known to differ.
  /// How many; NODE_NOT_FOUND, NOT_READY.
  reply<std::uint32_t> copy_anew(std::uint64_t member, std::optional<group_id> group);
  /// How many copies it has under way.
  reply<std::uint32_t> copying(std::uint64_t member);
  const comparison_book& book() const { return with_.book; }

  // What other nodes ask for:
  /// This node's digest of a group behind an entry. CONFLICT: it is behind others by now; NOT_READY: it did not come in time.
  reply<std::string> digest(std::string question);
  result<std::string> take_order(std::string_view order);

 private:
  const group_set& groups() const { return with_.members.groups(); }
  std::uint64_t self() const { return with_.members.lines().self(); }
  bool due(group_id group) const;
  /// Nodes that can tell.
  std::size_t voters_to_ask(const group_set::group& group) const;
  /// 0: there is none.
  std::uint64_t whom_to_copy(const group_set::group& group) const;
  boost::asio::awaitable<void> compare_now_and_then();
  boost::asio::awaitable<void> compare(const group_set::group& group);
  /// None: not every replica that can be reached has told.
  boost::asio::awaitable<std::optional<std::map<std::uint64_t, std::string>>> ask_all(const group_set::group& group, std::uint64_t index);
  boost::asio::awaitable<void> settle(const group_set::group& group, const std::map<std::uint64_t, std::string>& digests);
  reply<std::uint32_t> order(std::uint64_t member, std::string text);

  const parts with_;
  counter_cell& compared_;
  counter_cell& different_;
  const std::int64_t started_us_;
  std::map<group_id, std::int64_t> tried_us_;  ///< the loop's own
  task_group tasks_{with_.rt, "state_comparison"};
};

}  // namespace waggle
