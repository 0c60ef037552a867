#pragma once
// The inter-node listener's handler: lets in nodes of this cluster, and whoever wants to become one. What a node brings is raft's
// messages, an entry to propose, or a request of a client that this node has to answer.
// Owned by the node; called on the connections' threads.
#include <atomic>
#include <functional>
#include <vector>

#include "actors/protocol/groups.hpp"
#include "actors/runtime/runtime.hpp"
#include "metrics/metrics.hpp"
#include "net/http/types.hpp"
#include "net/peers/message_chunks.hpp"
#include "net/peers/peer_trust.hpp"

namespace waggle {

class cluster_audit;
class cluster_roll;
class membership;
class peer_lines;
class state_comparison;
class state_copy;

class peer_door final : public http_handler {
 public:
  peer_door(runtime& rt, const group_set& groups, peer_lines& lines, const peer_trust& trust, state_copy& copies, metric_registry& metrics);

  /// Which of these tenants have an actor here.
  using who_is_awake = std::function<boost::asio::awaitable<result<std::vector<bool>>>(std::vector<tenant_id>)>;
  /// From now on clients' requests are answered, and nodes may join.
  /// `audit`: null where nothing is recorded.
  void open(http_handler& clients, membership& members, cluster_roll& roll, cluster_audit* audit, state_comparison& states, who_is_awake awake);
  /// Questions about files of backups, by who asks. Before `open`.
  using questions = std::function<boost::asio::awaitable<result<std::string>>(std::uint64_t from, std::string question)>;
  void answer_about_backups(questions answer) { backups_ = std::move(answer); }
  /// The same about backups of the whole cluster.
  void answer_about_cluster_backups(questions answer) { cluster_backups_ = std::move(answer); }
  /// The same about the files of exports.
  void answer_about_exports(questions answer) { exports_ = std::move(answer); }
  /// The same about a tenant's move.
  void answer_about_moves(questions answer) { moves_ = std::move(answer); }
  /// The same about a shard of a collection that is spread.
  void answer_about_shards(questions answer) { shards_ = std::move(answer); }
  /// The same about the damage that this node knows of.
  void answer_about_damage(questions answer) { damage_ = std::move(answer); }
  /// The same about what tenants take of this node.
  void answer_about_costs(questions answer) { costs_ = std::move(answer); }
  void answer_about_usage(questions answer) { usage_ = std::move(answer); }
  /// The same about segment files.
  void answer_about_segments(questions answer) { segments_ = std::move(answer); }
  /// Serves forwarded gRPC calls. Before `open`.
  using call_server = std::function<boost::asio::awaitable<http_response>(http_request&)>;
  void serve_grpc_by(call_server server) { grpc_ = std::move(server); }
  boost::asio::awaitable<http_response> handle(http_request& request) override;

 private:
  boost::asio::awaitable<http_response> join(http_request& request);
  boost::asio::awaitable<http_response> take_messages(std::uint64_t from, std::string_view body, bool is_chunk);
  boost::asio::awaitable<http_response> propose_for(std::string_view body);
  /// Answered when this node shows what group 0 has committed up to an index.
  boost::asio::awaitable<http_response> wait_until_shown(std::string_view body);
  boost::asio::awaitable<http_response> tell_awake(std::string_view body);
  boost::asio::awaitable<http_response> take_news(std::uint64_t from, std::string_view body);

  runtime& rt_;
  const group_set& groups_;
  peer_lines& lines_;
  const peer_trust& trust_;
  state_copy& copies_;
  counter_cell& received_bytes_;
  chunk_assembler chunks_;
  who_is_awake awake_;
  questions backups_, cluster_backups_, exports_, moves_, shards_, damage_, costs_, usage_, segments_;
  cluster_roll* roll_ = nullptr;
  cluster_audit* audit_ = nullptr;
  state_comparison* states_ = nullptr;
  std::atomic<http_handler*> clients_{nullptr};
  call_server grpc_;
  std::atomic<membership*> members_{nullptr};
};

}  // namespace waggle
