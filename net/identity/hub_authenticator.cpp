#include "net/identity/hub_authenticator.hpp"

#include <thread>

#include "actors/runtime/async_event.hpp"
#include "base/crypto.hpp"
#include "net/http/target.hpp"
#include "net/identity/acting_for.hpp"
#include "net/identity/credentials.hpp"
#include "net/identity/gateway_rights.hpp"

namespace waggle {
namespace {
std::array<counter_cell*, 3> proof_cells(metric_registry& metrics) {
  auto& requests = metrics.family(metric_kind::counter, "waggle_service_requests_total",
                                  "Authenticated service requests, by kind of proof", {"proof"});
  return {&requests.counter({"secret"}), &requests.counter({"literal"}), &requests.counter({"signature"})};
}

/// Stands for the first half of the key: all of HiveHub's begin with the same word. "": there is none.
std::string prefix_shown(const http_request& request, bool in_query) {
  const auto key = find_key(request, in_query);
  return key && *key ? sha256_hex((*key)->substr(0, (*key)->size() / 2)) : std::string();
}
}  // namespace

hub_authenticator::hub_authenticator(hub_client& hub, const settings& config, const clock& time, metric_registry& metrics)
    : hub_(hub),
      inbound_(config.inbound),
      accept_test_keys_(config.auth.accept_test_keys),
      query_key_(config.auth.allow_query_api_key),
      time_(time),
      service_requests_(proof_cells(metrics)),
      signing_{{}, config.inbound.accept_v1, config.inbound.max_skew_seconds},
      nonces_(config.inbound.nonce_ttl_seconds, config.inbound.nonces_max),
      failures_(config.auth.failures),
      guesses_(config.auth.failures),
      prefixes_(limits_of_prefixes(config.auth.failures)),
      attempts_(config.auth.failures.failures),
      turn_wait_us_(std::int64_t{1000} * config.hub.inline_deadline_ms) {}

result<std::unique_ptr<hub_authenticator>> hub_authenticator::make(hub_client& hub, const settings& config,
                                                                   const clock& time, metric_registry& metrics) {
  std::unique_ptr<hub_authenticator> made(new hub_authenticator(hub, config, time, metrics));
  for (const auto& secret : config.inbound.signing_secrets) {
    auto bytes = read_signing_secret(secret);
    if (!bytes) return failure::validation("hub.signing.secrets", bytes.error().message);
    made->signing_.secrets.push_back(std::move(*bytes));
  }
  if (config.inbound.every_request_signed && made->signing_.secrets.empty())
    return failure::validation("hub.signing.required", "all needs hub.signing.secrets");
  if (!made->signing_.secrets.empty()) {
    // The process before this one may have taken requests of this very second.
    made->signing_.not_before = time.unix_ms() / 1000 + 1;
    std::this_thread::sleep_for(std::chrono::milliseconds(1000 * made->signing_.not_before - time.unix_ms()));
  }
  metrics.family(metric_kind::gauge, "waggle_auth_failing_addresses", "Addresses with recent authentication failures")
      .sampled({}, [door = made.get()] { return static_cast<double>(door->failures_.entries() + door->guesses_.entries()); });
  return made;
}

principal_ptr hub_authenticator::known_owner(const http_request& request) {
  if (inbound_.every_request_signed) return nullptr;
  for (const auto& header : request.headers)
    if (header.name.size() > 10 && equals_ignoring_case(header.name.substr(0, 10), "x-hivehub-")) return nullptr;
  const auto key = find_key(request, query_key_);
  const auto who = key && *key ? hub_.known_owner(**key) : std::nullopt;
  return who && *who && (accept_test_keys_ || !(**who)->is_test) ? **who : nullptr;
}

/// A wrong key counts when HiveHub has answered: without turns an address could ask for any number until then.
boost::asio::awaitable<result<open_attempts::turn>> hub_authenticator::wait_for_turn(const std::string& from, std::string_view key) {
  constexpr std::chrono::milliseconds look_again{5};
  for (const auto until_us = time_.steady_us() + turn_wait_us_; time_.steady_us() < until_us;) {
    if (hub_.remembers(key)) co_return open_attempts::turn();
    if (auto turn = attempts_.begin(from, sha256_hex(key))) co_return turn;
    co_await sleep_for(look_again);
  }
  failure busy(ec::hub_unavailable);
  busy.retry_after_seconds = 1;
  co_return busy;
}

boost::asio::awaitable<result<principal_ptr>> hub_authenticator::identify(http_request& request) {
  if (auto who = known_owner(request)) {
    if (failures_.entries() > 0) failures_.succeeded(failure_key(request.client), time_.steady_us());
    co_return who;
  }
  const auto from = failure_key(request.client);
  const bool spared = contains(inbound_.allowed_peers, request.peer);
  // From here on the two forms are one, also for the leader, which cannot see whose connection it came on.
  if (inbound_.allow_user_header && has_only_user_header(request)) request.headers.push_back({"x-hivehub-service", "true"});
  const auto prefix = request.header("x-hivehub-service") ? std::string() : prefix_shown(request, query_key_);
  open_attempts::turn turn;
  if (!spared && !prefix.empty()) {
    const std::string_view key = **find_key(request, query_key_);
    auto taken = co_await wait_for_turn(from, key);
    if (!taken) co_return taken.error();
    turn = std::move(*taken);
  }
  const auto now_us = time_.steady_us();
  // A key that was valid a while ago is no guess, whoever else has failed at its address.
  const bool proven = request.identified_before || (!prefix.empty() && hub_.was_valid(**find_key(request, query_key_)));
  const int wait_seconds = spared || proven ? 0 : std::max(failures_.retry_after_seconds(from, now_us), prefixes_.retry_after_seconds(prefix, now_us));
  auto who = co_await look(request, wait_seconds > 0);
  if (who) {
    failures_.succeeded(from, now_us);
    co_return who;
  }
  auto why = who.error();
  // A client that retries a key which has just been revoked must not lock out the key that replaces it.
  const bool about_key = why.code == ec::auth_invalid_key || why.code == ec::auth_key_expired;
  if (about_key && !prefix.empty() && hub_.was_valid(**find_key(request, query_key_))) co_return why;
  if (is_guess(why.code) && !request.identified_before) failures_.failed(from, now_us);
  if (why.code == ec::auth_invalid_key && !prefix.empty() && !request.identified_before) prefixes_.failed(prefix, now_us);
  if (why.code == ec::auth_rate_limit) why.retry_after_seconds = wait_seconds;
  co_return why;
}

boost::asio::awaitable<result<principal_ptr>> hub_authenticator::check_key(const http_request& request,
                                                                           const principal& asker, std::string_view key) {
  const auto from = failure_key(request.client);
  const bool spared = contains(inbound_.allowed_peers, request.peer);
  open_attempts::turn turn;
  if (!spared) {
    auto taken = co_await wait_for_turn(from, key);
    if (!taken) co_return taken.error();
    turn = std::move(*taken);
  }
  const int wait_seconds = spared ? 0 : guesses_.retry_after_seconds(from, time_.steady_us());
  auto who = co_await hub_.identify(key, wait_seconds > 0, trace_parent(request));
  if (who && (!may_learn_of(asker, **who) || ((*who)->is_test && !accept_test_keys_))) who = failure(ec::auth_invalid_key);
  if (who) co_return who;
  auto why = who.error();
  if (is_guess(why.code)) guesses_.failed(from, time_.steady_us());
  if (why.code == ec::auth_rate_limit) why.retry_after_seconds = wait_seconds;
  co_return why;
}

/// `blocked`: only what is known already.
boost::asio::awaitable<result<principal_ptr>> hub_authenticator::look(http_request& request, bool blocked) {
  const auto shown = single_header(request, "x-hivehub-service");
  if (!shown) co_return shown.error();
  // Never another carrier when this one is there.
  if (*shown) {
    if (blocked) co_return failure(ec::auth_rate_limit);
    const auto proof = proof_of(request, **shown);
    if (proof == service_proof::none) co_return failure(ec::auth_service_rejected);
    const bool may_skip = inbound_.accept_unsigned && !request.header("x-hivehub-signature");
    const bool must_sign = inbound_.every_request_signed || (!may_skip && !signing_.secrets.empty());
    // Once: a second look would find the nonce that the first one left.
    if (!request.identified_before && (proof == service_proof::signature || must_sign)) {
      const auto from = proof == service_proof::signature ? sender::unproven : sender::known;
      if (auto holds = co_await check_signature_of(request, from); !holds) co_return holds.error();
    }
    auto who = co_await service(request);
    if (who && !request.identified_before) service_requests_[static_cast<std::size_t>(proof)]->add();
    co_return who;
  }
  auto who = co_await owner_of_key(request, blocked);
  if (!who && (who.error().code == ec::auth_missing_key || who.error().code == ec::auth_invalid_key) && has_only_user_header(request)) {
    auto why = who.error();
    why.message += "; a gateway that sends x-hivehub-user-id without x-hivehub-service needs hub.inbound.allow_user_header";
    co_return why;
  }
  if (who && (*who)->tenant && request.memory) request.memory->set_owner(*(*who)->tenant);  // a signature covers the body
  if (who && inbound_.every_request_signed && !request.identified_before)
    if (auto holds = co_await check_signature_of(request, sender::known); !holds) co_return holds.error();
  co_return who;
}

boost::asio::awaitable<result<principal_ptr>> hub_authenticator::owner_of_key(http_request& request, bool blocked) {
  const auto key = find_key(request, query_key_);
  if (!key) co_return key.error();
  if (!*key) co_return failure(ec::auth_missing_key);
  auto who = co_await hub_.identify(**key, blocked, trace_parent(request));
  if (!who) co_return who;
  if ((*who)->is_test && !accept_test_keys_) co_return failure(ec::auth_invalid_key);
  const auto user = user_of(request);
  if (!user) co_return user.error();
  if (!may_act_for(**who, *user)) {
    ++spoofed_user_ids_;
    request.refused_as = *who;
  }
  co_return acting_for(std::move(*who), *user);
}

/// A service that has proven itself.
boost::asio::awaitable<result<principal_ptr>> hub_authenticator::service(const http_request& request) {
  const auto user = user_of(request);
  if (!user) co_return user.error();
  const auto key_id = single_header(request, "x-hivehub-access-key-id");
  if (!key_id) co_return key_id.error();
  if (std::array<std::uint8_t, 16> uuid; *key_id && !parse_uuid(**key_id, uuid))
    co_return failure::validation("X-Hivehub-Access-Key-Id", "must be a UUID");
  const auto project = single_header(request, "x-hivehub-project-id");
  if (!project) co_return project.error();
  hub_uuid project_id{};
  if (*project && !parse_uuid(**project, project_id)) co_return failure::validation("X-Hivehub-Project-Id", "must be a UUID");
  auto who = std::make_shared<principal>();
  who->kind = principal_kind::service;
  who->may = {permission_set{permission::admin}, std::nullopt, !*user};
  who->tenant = *user;
  who->on_behalf = user->has_value();
  who->key_id = key_id->value_or("");
  if (*user) who->suspended = !co_await hub_.is_active(**user, trace_parent(request));
  if (*user && *project && !who->suspended) hub_.note_project(**user, project_id);
  co_return principal_ptr(std::move(who));
}

/// Which of the proofs of auth.md §3 there is. A peer from whom none is taken has none.
auto hub_authenticator::proof_of(const http_request& request, std::string_view shown) const -> service_proof {
  // A node forwards only what it has authenticated, and it has seen the sender's address.
  const bool peer_named = request.from_peer || contains(inbound_.allowed_peers, request.peer);
  if (!inbound_.allowed_peers.empty() && !peer_named) return service_proof::none;
  bool knows_secret = false;
  for (const auto& secret : inbound_.secrets) knows_secret = constant_time_equal(secret, shown) || knows_secret;
  if (knows_secret) return service_proof::secret;
  if (shown == "true" && inbound_.allow_literal_true && peer_named) return service_proof::literal;
  const bool to_check = !signing_.secrets.empty() && request.header("x-hivehub-signature");
  return to_check ? service_proof::signature : service_proof::none;
}

bool hub_authenticator::has_only_user_header(const http_request& request) const {
  if (request.from_peer || request.identified_before || request.header("x-hivehub-service")) return false;
  return request.header("x-hivehub-user-id") && proof_of(request, "true") != service_proof::none;
}

/// What the head says is judged before a body is taken.
boost::asio::awaitable<result<void>> hub_authenticator::check_signature_of(http_request& request, sender from) {
  signed_request what;
  what.method = request.head ? "HEAD" : request.method;
  what.path = request.raw_path;
  what.query = request.raw_query;
  const auto user = single_header(request, "x-hivehub-user-id");
  if (!user) co_return user.error();
  what.user_id = user->value_or("");
  for (const auto& [name, value] : {std::pair{std::string_view("x-hivehub-signature"), &what.signature},
                                    {permission_header, &what.permission},
                                    {functions_header, &what.functions},
                                    {"x-hivehub-timestamp", &what.timestamp},
                                    {"x-hivehub-nonce", &what.nonce},
                                    {"x-hivehub-signature-version", &what.version}}) {
    auto header = single_header(request, name);
    if (!header) co_return header.error();
    *value = *header;
  }
  if (auto may = may_be_signed(signing_, what, time_.unix_ms() / 1000); !may) co_return may.error();
  if (request.unread)
    if (auto came = co_await request.unread->read(from); !came) co_return came.error();
  what.body = request.body;
  co_return check_signature(signing_, what, nonces_, time_.unix_ms() / 1000);
}

}  // namespace waggle
