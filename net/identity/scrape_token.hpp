#pragma once
// A credential for whoever collects metrics: `metrics.scrape_token`, shown as Bearer, calls nothing else (contract auth.md §6).
// Any thread.
#include "net/identity/authenticator.hpp"
#include "net/identity/configured_key.hpp"

namespace waggle {

class scrape_token {
 public:
  /// "": there is none.
  explicit scrape_token(std::string token);
  /// Null when the request doesn't show it, or something else besides. A blocked address must not learn that a guess was right, so
  /// it is admitted only if it has shown the token before.
  principal_ptr owner_of(const http_request& request, const authenticator& door) const;

 private:
  configured_key token_;
};

}  // namespace waggle
