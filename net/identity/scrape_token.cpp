#include "net/identity/scrape_token.hpp"

#include "net/identity/credentials.hpp"

namespace waggle {

scrape_token::scrape_token(std::string token) : token_(std::move(token), metrics_collector()) {}

principal_ptr scrape_token::owner_of(const http_request& request, const authenticator& door) const {
  if (!token_.is_set() || request.header("x-hivehub-service")) return nullptr;
  constexpr std::string_view bearer = "bearer ";
  const auto carrier = request.header("authorization");
  if (!carrier || !equals_ignoring_case(carrier->substr(0, bearer.size()), bearer)) return nullptr;
  const auto key = find_key(request, false);
  if (!key || !*key || !token_.equals(**key)) return nullptr;
  return token_.admit(request.client, door.is_blocked(request));
}

}  // namespace waggle
