#pragma once
// A credential that stands in the node's configuration, and whom it identifies. Any thread.
#include <mutex>
#include <set>
#include <string>

#include "auth/ip_address.hpp"
#include "auth/principal.hpp"

namespace waggle {

class configured_key {
 public:
  /// `secret` is "" if there is none.
  configured_key(std::string secret, principal owner);

  bool is_set() const { return !secret_.empty(); }
  bool equals(std::string_view shown) const;
  /// For a client that has shown it. A blocked address must not learn that a guess was right, so it gets null unless it
  /// has been admitted before.
  principal_ptr admit(const ip_address& client, bool blocked) const;

 private:
  const std::string secret_;
  const principal_ptr owner_;
  mutable std::mutex mutex_;
  mutable std::set<std::string> admitted_;  ///< by `failure_key`
};

/// Of `metrics.scrape_token`: it reads the metrics.
principal metrics_collector();
/// Of `qdrant.api_key`: it has all the data of a single-tenant node, and cannot create keys or users.
principal qdrant_key_owner();

}  // namespace waggle
