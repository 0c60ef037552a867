#pragma once
// Which node answers a client's request (contract cluster.md §4): the one that leads the home group of whom it is about, unless the client
// is content with older data. A request that is for another node goes there whole, with its credentials, and is decided there; while nobody
// leads it waits.
// Owned by the node; coroutines on the connections' threads.
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <optional>

#include "actors/protocol/groups.hpp"
#include "actors/protocol/write_concern.hpp"
#include "net/http/types.hpp"
#include "net/peers/passed_stream.hpp"
#include "net/peers/peer_lines.hpp"

namespace waggle {

/// How old the answer to a read may be; none: not older than the question. VALIDATION_ERROR.
result<std::optional<std::int64_t>> allowed_age_ms(const http_request& request);

/// `write_concern` or `X-Waggle-Write-Concern`. VALIDATION_ERROR unless it is majority, all or a number from 1 on.
result<write_concern> read_write_concern(const http_request& request);

class request_forwarder {
 public:
  /// `doubt_us`: so long a node that hears nothing of group 0 still knows who may come in.
  request_forwarder(const group_set& groups, peer_lines& lines, std::int64_t doubt_us)
      : groups_(groups), lines_(lines), doubt_us_(doubt_us) {}

  struct place {
    std::optional<http_response> answer;       ///< another node's; none: this node is to answer, now
    std::optional<std::int64_t> staleness_ms;  ///< this node answers with data that is so old at most
    bool was_in_doubt = false;                 ///< who may come in was not known when the request came: ask again who it is
  };
  /// In place of a class: the request does both.
  static constexpr char reads_and_writes = '*';
  /// Likewise: a read that costs a replica much, so that one answers it only if the leader does not.
  static constexpr char prefers_leader = 'r';
  /// `about`: the tenant whose data or usage it is; nil: nobody's. `permission`: the class of the route (auth.md §5). NO_QUORUM when nobody
  /// leads in time, NOT_READY when no data here is as fresh as the client wants and nobody leads.
  boost::asio::awaitable<result<place>> find(http_request& request, const tenant_id& about, char permission);

  /// Group 0 has a leader that this node knows and keeps up with. Other groups do not count: one that lacks its quorum does so for
  /// every node, and the other groups' tenants can still be served.
  bool has_leader() const;
  void set_doubt_us(std::int64_t us) { doubt_us_ = us; }
  /// From now on nobody is answered.
  void close() { removed_ = true; }

 private:
  boost::asio::awaitable<result<http_client_reply>> pass(std::uint64_t leader, const group_status& status, const http_request& request,
                                                         std::vector<http_header> headers, std::shared_ptr<passed_stream> pieces);
  bool knows_who_may_come_in() const;
  struct target {
    std::uint64_t node = 0;  ///< 0: there is nobody
    bool leads = true;
  };
  target whom_to_ask(const group_status& status, bool may_be_old) const;
  const group_set& groups_;
  peer_lines& lines_;
  std::atomic<std::int64_t> doubt_us_;
  std::atomic<bool> removed_{false};
};

}  // namespace waggle
