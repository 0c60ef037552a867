#pragma once
// Which nodes belong to the cluster: tokens to join with, numbers, who leads, who leaves. Group 0 decides it, and every node is in it.
// These are commands; when to give one unasked, the controller decides. Owned by `cluster_controller`; any worker.
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <filesystem>
#include <functional>
#include <memory>

#include "actors/client/node_records.hpp"
#include "actors/protocol/groups.hpp"
#include "actors/protocol/peer_rpc.hpp"
#include "cluster/control/group_member.hpp"
#include "cluster/control/join_protocol.hpp"
#include "cluster/control/member_book.hpp"
#include "cluster/control/tenant_move.hpp"
#include "storage/log/fwd.hpp"

namespace waggle {

class handover_gate;
class warm_replicas;
namespace effect {
struct change_replica;
}

class membership {
 public:
  struct parts {
    runtime& rt;
    const group_set& groups;
    node_records& records;
    member_book& book;
    const placement_book& placements;
    peer_rpc& lines;
    const clock& time;
    std::filesystem::path node_directory;  ///< holds the files that all nodes share
    peer_identity identity;
    std::string name, address, version;  ///< this node's, as others shall know it
    std::int64_t doubt_us;               ///< as for request_forwarder
    std::size_t replication_factor;
    std::function<void()> leave;         ///< the node was removed
    std::function<void()> registered;    ///< its record in the log is up to date; said again and again
    warm_replicas& warm;
    std::string shared_token;  ///< of cluster.join_secret, which admits any number of nodes; "" without one
    std::shared_ptr<handover_gate> handovers;
    std::string zone = {};
  };
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;

  explicit membership(parts with) : with_(std::move(with)) {}

  /// A token that lets one node join, once.
  reply<std::string> make_token(std::int64_t lifetime_seconds);
  /// What a node that wants to join says, and its mode; what it gets to begin with. Any node may be asked.
  reply<proven_text> admit(proven_text request, std::string mode);
  /// CONFLICT for the leader of group 0 itself, which has to hand over first.
  reply<void> remove(std::uint64_t member);
  /// A member says where it can be reached from now on.
  reply<void> moved(std::uint64_t member, std::string address);
  /// The others have removed this node.
  void leave() { with_.leave(); }
  /// `on`: from now on it leads nothing, so it can be stopped or removed and nobody notices. Returns whether that is so; else it goes on.
  reply<bool> drain(std::uint64_t member, bool on);
  /// Called where `group` is led. 0: to whoever is furthest.
  reply<void> hand_over(std::uint64_t member, const group_set::group& group) { return change_group(group, change_member::act::lead, member); }
  /// Every group that this node leads, to whoever is furthest in it and can serve. `anyway`: to others, if nobody can.
  /// Warm replicas come first. Without `anyway` or a full disk, a group stays while `warm_replicas` or a job holds its handover back.
  boost::asio::awaitable<void> yield(bool anyway = true);
  /// The same, and waits until other nodes have taken over.
  boost::asio::awaitable<void> resign(wait_time limit);
  reply<void> change_replica(effect::change_replica change);
  boost::asio::awaitable<void> register_self();
  /// Calls the members while no leader is heard. A standby sends nothing else, and would not learn of its removal.
  boost::asio::awaitable<void> call_members_if_cut_off();
  /// Returns when every node that is in contact shows what group 0 has committed up to `index`, or has been silent for so long that it
  /// lets nobody in.
  boost::asio::awaitable<void> spread(std::uint64_t index);

  /// Asked before a token is used. True: the node must ask again. Set before the first call.
  std::function<bool()> defers_join;
  /// Takes a member that has lost its data out of every group and removes it. Set before the first call.
  std::function<reply<void>(std::uint64_t member)> evict;

  bool admitting() const { return admitting_ > 0; }
  bool draining(std::uint64_t member) const;
  /// It is up, open for clients, and has room on its disk.
  boost::asio::awaitable<bool> can_serve(std::uint64_t member);

  std::size_t replication_factor() const { return with_.replication_factor; }
  const member_book& book() const { return with_.book; }
  const group_set& groups() const { return with_.groups; }
  /// Of group 0.
  const group_status& status() const { return *with_.groups.control().status; }
  warm_replicas& warm() const { return with_.warm; }
  handover_gate& handovers() const { return *with_.handovers; }
  /// Held while this node works on a write that another one has forwarded. `resign` waits for those.
  std::shared_ptr<void> proposal_ticket() const { return proposals_; }
  peer_rpc& lines() const { return with_.lines; }

 private:
  /// A node that joins has asked one that does not lead.
  reply<proven_text> pass_on(proven_text asked);
  /// Evicts the member whose name and address an empty node has. NOT_READY while that member may be running; FORBIDDEN if only one of them is its.
  reply<void> evict_predecessor(const join_request& asked);
  /// Gives a node that is taken in the replicas that are missing.
  void make_room(std::uint64_t fresh, std::int64_t joined_ms, std::vector<operation>& changes) const;
  /// NO_QUORUM, CONFLICT: another change is under way.
  reply<void> change_group(const group_set::group& group, change_member::act what, std::uint64_t member);

  const parts with_;
  const std::shared_ptr<void> proposals_ = std::make_shared<char>();
  std::atomic<int> admitting_{0};  ///< who is in the book and not yet in the group
};

}  // namespace waggle
