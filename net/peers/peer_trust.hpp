#pragma once
// Whom a node lets in, and whom it believes that it has reached. Every connection between nodes is TLS 1.3 with a certificate on
// both sides (peer_identity). Trusted is
//   - a member that the book knows: its own certificate, and no other;
//   - a member that the book does not know yet, because this node was away when it came: vouched for by one that it knows.
// Never one that was removed, nor whom only such a one vouches for. Any thread; outlives the connections.
#include <atomic>
#include <boost/asio/ssl/context.hpp>
#include <memory>

#include "cluster/control/member_book.hpp"
#include "metrics/metrics.hpp"
#include "net/http/types.hpp"

namespace waggle {

class peer_trust {
 public:
  peer_trust(const peer_card& card, const member_book& book, metric_registry& metrics);

  /// For both ends. INTERNAL_ERROR when the node's own key and certificate don't fit each other.
  result<std::shared_ptr<boost::asio::ssl::context>> context() const;

  /// The member whose node sends this; 0: nobody of this cluster, or no longer.
  std::uint64_t sender_of(const http_request& request) const;
  /// Whether to let in whoever shows these certificates, each vouching for the one before it. The first that the book knows decides.
  bool meet(const std::vector<shown_certificate>& line) const;
  bool is_removed(const shown_certificate& shown) const;
  /// Counts that `who` was not let in, and logs it now and then.
  void turn_away(std::string_view who, std::string_view name) const;

 private:
  bool believes(const std::vector<shown_certificate>& line) const;

  const peer_identity identity_;
  const std::string own_digest_;
  const member_book& book_;
  mutable std::mutex lock_;
  /// By digest: with whom stands and falls who was let in before the book knew it.
  mutable std::map<std::string, std::vector<shown_certificate>, std::less<>> newcomers_;
  counter_cell& strangers_;
  mutable std::atomic<std::int64_t> log_again_us_{0};
};

}  // namespace waggle
