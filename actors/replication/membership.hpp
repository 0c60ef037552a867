#pragma once
// Who is in the group and who leads it: what the group's actor shows of its core, and asks of it. The actor's thread.
#include "actors/protocol/group_status.hpp"
#include "actors/protocol/peer_network.hpp"
#include "actors/protocol/services.hpp"
#include "cluster/raft/raft_core.hpp"
#include "cluster/raft/raft_transport.hpp"
#include "storage/apply/state_machine.hpp"

namespace waggle {

/// What the core says goes to the other nodes, if there are any.
class group_transport final : public raft_transport {
 public:
  group_transport(peer_network* peers, group_id group) : peers_(peers), group_(group) {}
  bool backlogged(std::uint64_t peer) const override { return peers_ && peers_->backlogged(peer, group_); }
  void send_ahead(std::uint64_t peer, std::string message) override {
    if (peers_) peers_->send_ahead(peer, group_, std::move(message));
  }
  void send(std::uint64_t peer, std::string message) override {
    if (peers_) peers_->send(peer, group_, std::move(message));
  }

 private:
  peer_network* const peers_;
  const group_id group_;
};

/// A group in which this node has no part: it never had, or it was removed, which the group itself can't tell it any more. Then who leads
/// says so again and again.
class told_elsewhere {
 public:
  void hear(const group_news& news, const raft_core& core, std::int64_t now_us);
  /// Whoever acknowledged an entry after it was taken in again knows newer members than it was told.
  bool is_so(const raft_core& core, std::uint64_t self) const;
  void show(group_status& status, const raft_core& core, std::int64_t now_us) const;

 private:
  bool is_news(const raft_core& core) const { return news_ && news_->members_index >= core.members_index(); }
  std::optional<group_news> news_;
  std::int64_t heard_us_ = 0;
};

raft_options options_of(const group_services& node, group_id group);

/// `all_shown`: all that the core has delivered is applied, and every shard shows it. `had_state`: this node took part before it
/// started.
void show_leadership(group_status& status, const raft_core& core, std::uint64_t self, bool all_shown, bool had_state);
void show_applied(group_status& status, const state_machine& machine);
void show_members(group_status& status, const raft_core& core);
/// For a node that needs more than the log. All that the core has delivered is applied.
void give_state(peer_network& peers, kv_store& kv, group_id group, const raft_core& core);
result<void> change_members(raft_core& core, const change_member& wanted, raft_core::changed_fn done);

}  // namespace waggle
