#pragma once
// The node's calls to the other nodes: raft's messages, gathered into one request at a time per lane, and requests that another
// node has to answer. Over the node's own HTTP client: nothing blocks, one peer that can't be reached holds up no other
// (ADR 0019). Owned by the node; any thread. Destroy it after the runtime's contexts have run for the last time.
#include <boost/asio/awaitable.hpp>
#include <atomic>
#include <map>
#include <mutex>

#include "actors/protocol/peer_network.hpp"
#include "actors/protocol/peer_rpc.hpp"
#include "actors/protocol/peer_wire.hpp"
#include "actors/runtime/runtime.hpp"
#include "actors/runtime/task_group.hpp"
#include "cluster/control/member_book.hpp"
#include "metrics/metrics.hpp"
#include "net/http/client.hpp"
#include "net/peers/raft_outbox.hpp"

namespace waggle {

class state_copy;

class peer_lines final : public peer_network, public peer_rpc {
 public:
  /// `tls`: of peer_trust. `mode`: of the node (peer_wire).
  peer_lines(runtime& rt, const member_book& book, std::uint64_t self, std::string mode, std::shared_ptr<boost::asio::ssl::context> tls,
             metric_registry& metrics);

  void send(std::uint64_t peer, group_id group, std::string raft_message) override;
  void send_ahead(std::uint64_t peer, group_id group, std::string raft_message) override;
  bool backlogged(std::uint64_t peer, group_id group) const override;
  void propose_at(std::uint64_t leader, group_id group, const propose& what, proposed done) override;
  void offer_state(std::uint64_t peer, group_id group, std::uint64_t log_begins) override;
  bool wants_state(group_id group) const override;
  void take_state(group_id group, state_snapshot now) override;
  /// From then on copies of the state can be had here.
  void give_copies(state_copy& copies) { copies_ = &copies; }

  /// CONFLICT if the peer runs a release below `format_gate::oldest`. It is asked only while its record says so.
  boost::asio::awaitable<result<void>> check_release(std::uint64_t peer);
  /// One request to a member's inter-node listener; `call` names it, "" for a client's request. IO_ERROR, DEADLINE_EXCEEDED.
  boost::asio::awaitable<result<http_client_reply>> send_http(std::uint64_t peer, std::string_view call, http_client_request request);

  boost::asio::awaitable<result<peer_reply>> exchange(std::uint64_t peer, std::string_view method, std::string body, int timeout_ms,
                                                      std::string_view proof = {}) override;
  std::uint64_t self() const override { return self_; }
  const std::string& mode() const override { return mode_; }
  std::int64_t heard_us(std::uint64_t peer) const override;
  bool reaches(std::uint64_t peer) const override;
  /// A member has refused this node as one that was removed.
  bool is_revoked() const { return is_revoked_; }

 private:
  struct line {
    raft_outbox outbox;
    std::int64_t heard_us = 0;
    std::map<group_id, std::int64_t> offered_us;
    bool reached = true;
  };
  void enqueue(std::uint64_t peer, peer_wire::raft_message message, bool ahead);
  boost::asio::awaitable<void> deliver(std::uint64_t peer, raft_outbox::lane_id lane);
  /// In one request, or in chunks; the last reply.
  boost::asio::awaitable<result<peer_reply>> transmit(std::uint64_t peer, const std::vector<peer_wire::raft_message>& batch);
  boost::asio::awaitable<void> carry(std::uint64_t leader, std::string body, proposed done);
  boost::asio::awaitable<void> ask_to_fetch(std::uint64_t peer, std::string body);
  const task_group& tasks(std::size_t n) const { return tasks_[n % tasks_.size()]; }
  /// None: the line is quiet from now on.
  std::vector<peer_wire::raft_message> take(std::uint64_t peer, raft_outbox::lane_id lane);
  void drop(std::uint64_t peer, raft_outbox::lane_id lane);
  /// Whether that is news.
  bool turns(std::uint64_t peer, bool reached);

  std::vector<task_group> tasks_;  ///< one per worker; never cancelled, because raft needs them until the runtime stops
  std::atomic<std::size_t> next_worker_{0};
  std::atomic<std::uint64_t> next_transfer_;
  const member_book& book_;
  const std::uint64_t self_;
  const std::string mode_;
  std::atomic<state_copy*> copies_{nullptr};
  std::atomic<bool> is_revoked_{false};
  http_client client_;
  counter_cell& sent_bytes_;
  counter_cell& dropped_;
  mutable std::mutex lock_;
  std::map<std::uint64_t, line> lines_;
};

}  // namespace waggle
