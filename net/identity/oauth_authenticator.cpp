#include "net/identity/oauth_authenticator.hpp"

#include <algorithm>
#include <array>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "actors/identity/jws.hpp"
#include "actors/runtime/async_event.hpp"
#include "auth/oauth_scopes.hpp"
#include "auth/principal.hpp"
#include "base/clock.hpp"
#include "base/error.hpp"
#include "base/ids.hpp"
#include "base/text_out.hpp"
#include "config/protocol_settings.hpp"
#include "net/http/target.hpp"
#include "net/http/types.hpp"
#include "net/identity/access_token.hpp"
#include "net/identity/acting_for.hpp"
#include "net/identity/authenticator.hpp"
#include "net/identity/credentials.hpp"
#include "net/identity/issuer_keys.hpp"

namespace waggle {
namespace {

constexpr auto asymmetric_algorithms =
    std::to_array<std::string_view>({"RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512"});
constexpr std::chrono::seconds key_wait_max{10};

/// Empty unless the request's one credential is in `Authorization: Bearer`. A service request has its own proof.
std::string_view bearer_credential(const http_request& request) {
  constexpr std::string_view scheme = "bearer ";
  const auto header = request.header("authorization").value_or("");
  if (!equals_ignoring_case(header.substr(0, scheme.size()), scheme) || request.header("x-hivehub-service")) return {};
  const auto shown = find_key(request, false);
  return shown ? shown->value_or("") : "";
}

failure token_forbidden(const std::string& why, std::string_view oauth_error = {}) {
  failure refusal(ec::forbidden, why);
  json_writer details(refusal.details);
  details.begin_object().member("reason", why);
  if (!oauth_error.empty()) details.member("error", oauth_error);
  details.end_object();
  return refusal;
}

}  // namespace

oauth_authenticator::oauth_authenticator(std::unique_ptr<authenticator> others, issuer_keys& keys,
                                         oauth_settings config, tenant_check is_active, const clock& time)
    : others_(std::move(others)),
      keys_(keys),
      config_(std::move(config)),
      is_active_(std::move(is_active)),
      time_(time) {}

door_counts oauth_authenticator::counts() const {
  auto all = others_->counts();
  all.spoofed_user_ids += spoofed_user_ids_;
  return all;
}

// No coroutine of its own, so a key pays only for a look at its shape.
boost::asio::awaitable<result<principal_ptr>> oauth_authenticator::identify(http_request& request) {
  const auto token = bearer_credential(request);
  auto header = read_jws_header(token);
  if (!header || std::ranges::find(asymmetric_algorithms, header->algorithm) == asymmetric_algorithms.end())
    return others_->identify(request);
  return owner_of_token(request, token, std::move(header->key_id));
}

// A refused token counts towards no block: a signature cannot be guessed, and the users of a hosted client share its
// addresses.
boost::asio::awaitable<result<principal_ptr>> oauth_authenticator::owner_of_token(http_request& request,
                                                                                  std::string_view token,
                                                                                  std::string key_id) {
  if (request.segments.size() != 1 || request.segments.front() != "mcp")
    co_return failure(ec::auth_invalid_key, "An OAuth access token is valid only at /mcp; use an API key");
  const auto payload = co_await verified_payload(request, token, std::move(key_id));
  if (!payload) co_return payload.error();
  auto read = read_access_token(*payload, config_, time_.unix_ms());
  if (!read) co_return read.error();
  const auto who = std::make_shared<principal>(std::move(*read));
  const auto granted = check_grant(request, *who);
  if (!is_active_) who->tenant = tenant_id{};
  if (!granted) {
    request.refused_as = who;
    co_return granted.error();
  }
  if (is_active_) {
    const bool active = co_await is_active_(who->tenant.value_or(tenant_id{}), trace_parent(request));
    who->suspended = !active;
  }
  co_return principal_ptr(who);
}

boost::asio::awaitable<result<std::string>> oauth_authenticator::verified_payload(const http_request& request,
                                                                                  std::string_view token,
                                                                                  std::string key_id) {
  auto candidates = keys_.find(key_id);
  // The key of a token that was accepted before is not new; it has been withdrawn.
  if (candidates.empty() && !request.identified_before) {
    const wait_time left(request.deadline_steady_us - time_.steady_us());
    const auto timeout = std::clamp<wait_time>(left, wait_time::zero(), key_wait_max);
    if (const auto fresh = co_await keys_.wait_for(key_id, timeout); !fresh) co_return fresh.error();
    candidates = keys_.find(key_id);
  }
  for (const auto& jwk : candidates)
    if (auto payload = verify_jws(token, jwk, asymmetric_algorithms)) co_return std::move(*payload);
  co_return failure(ec::auth_invalid_key, "The access token is not signed with a key of " + config_.issuer);
}

result<void> oauth_authenticator::check_grant(const http_request& request, const principal& who) {
  if (is_active_ && !who.tenant) return token_forbidden("The access token has no " + config_.tenant_claim + " claim");
  // An issuer that names tenants has users who are not meant to share one node's data.
  if (!is_active_ && who.tenant)
    return token_forbidden("The access token has a " + config_.tenant_claim + " claim, and this node is single-tenant");
  if (who.may.permissions.empty())
    return token_forbidden("The access token has none of this node's scopes", insufficient_scope);
  if (!is_active_) return {};
  const auto user = user_of(request);
  if (!user) return user.error();
  if (may_act_for(who, *user)) return {};
  ++spoofed_user_ids_;
  return failure(ec::forbidden);
}

}  // namespace waggle
