#pragma once
// A group's whole state, for a node that needs more than the log reaches back to: one that joins an old cluster, or was away for long.
//
//   leader: the log is trimmed ─ "fetch" ─▶ node: asks for part after part ─▶ a second store beside its own, synced
//   the copy takes the place of what the node has of the group (copied_state), which stands still meanwhile; all others go on.
//   Group 0, which everything on the node depends on, is exchanged while the node starts again.
//
// The node keeps its state and its vote until the copy is whole, so whatever breaks off changes nothing. A line that is down for some
// seconds only delays it. Owned by the node; any thread.
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <map>
#include <mutex>

#include "actors/protocol/peer_network.hpp"
#include "actors/protocol/peer_rpc.hpp"
#include "actors/runtime/async_semaphore.hpp"
#include "actors/runtime/task_group.hpp"
#include "metrics/metrics.hpp"
#include "storage/apply/annex.hpp"
#include "storage/kv/fwd.hpp"

namespace waggle {

class state_copy {
 public:
  /// `exchange`: puts the copy of a group in place, other than group 0. `restart`: called when there is one of group 0, for the next start to take
  /// over. `bytes_per_second`: of copies that this node fetches.
  using exchange_group = std::function<boost::asio::awaitable<void>(group_id)>;
  state_copy(runtime& rt, peer_rpc& lines, group_hash groups, std::filesystem::path node_directory, std::uint64_t bytes_per_second,
             exchange_group exchange, std::function<void()> restart, metric_registry& metrics)
      : rt_(rt),
        lines_(lines),
        groups_(groups),
        directory_(std::move(node_directory)),
        bytes_per_second_(bytes_per_second),
        exchange_(std::move(exchange)),
        restart_(std::move(restart)),
        given_bytes_(metrics.counter("waggle_replication_state_bytes_total", "Bytes sent in snapshot transfers")) {}

  // The side that gives. The group answers `wanted` with `take`, at a moment in which all that is committed is applied.
  /// Ask now and then: it also lets go of snapshots that nobody reads any more, which hold the store.
  bool wanted(group_id group);
  void take(group_id group, state_snapshot now);
  /// One part of the state, as asked for; the first request gets a ticket.
  boost::asio::awaitable<result<std::string>> part(std::string body);

  /// The side that needs it. `anew`: although its log has gone on behind the copy, because its state is wrong; the log stays.
  void fetch(std::uint64_t from, group_id group, bool anew = false);
  /// Copies that are on their way, or wait for the node to start again.
  std::uint32_t fetching();
  /// Sees the record of the snapshot's log position. False ends the transfer with CONFLICT.
  using position_check = std::function<bool(std::string_view key, std::string_view value)>;
  /// Only the transfer of `fetch`: the snapshot is left beside the store.
  boost::asio::awaitable<result<void>> copy(std::uint64_t from, group_id group, bool anew, const position_check* is_wanted = nullptr);
  void stop() { tasks_.cancel(); }

 private:
  struct given {
    group_id group;
    state_snapshot state;
    std::int64_t used_us = 0;
  };
  struct wish {
    std::size_t waiting = 0;  ///< for a snapshot
    std::optional<state_snapshot> latest;
  };
  boost::asio::awaitable<result<std::string>> open_ticket(group_id group);
  boost::asio::awaitable<void> run(std::uint64_t from, group_id group, bool anew);
  boost::asio::awaitable<void> install(group_id group);
  void end_fetch(group_id group, bool needs_restart);
  /// What `body` asks for; again and again while the line is down.
  boost::asio::awaitable<result<std::string>> ask_for_part(std::uint64_t from, std::string body);

  runtime& rt_;
  peer_rpc& lines_;
  const group_hash groups_;
  const std::filesystem::path directory_;
  const std::uint64_t bytes_per_second_;
  const exchange_group exchange_;
  const std::function<void()> restart_;
  counter_cell& given_bytes_;
  task_group tasks_{rt_, "state_copy"};
  async_semaphore exchanging_{1};
  async_event snapshot_taken_;
  std::int64_t next_part_us_ = 0;  ///< all copies share the rate; the tasks' own
  std::mutex lock_;
  std::map<group_id, wish> wishes_;
  std::map<std::string, given> tickets_;
  std::map<group_id, bool> fetches_;  ///< whether they are whole
};

}  // namespace waggle
