#include "net/hub/hub_client.hpp"

#include <charconv>
#include <algorithm>
#include <cstring>

#include "base/checksum.hpp"
#include "base/limits.hpp"
#include "base/log.hpp"
#include "base/text_out.hpp"
#include "base/uuid.hpp"
#include "net/hub/hub_faults.hpp"
#include "net/hub/hub_plan.hpp"

namespace waggle {
namespace {
/// None when it is not 64 hex digits.
std::optional<std::array<std::uint8_t, 32>> digest_of(std::string_view hex) {
  std::array<std::uint8_t, 32> bytes;
  if (hex.size() != 2 * bytes.size()) return std::nullopt;
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    const auto* digits = hex.data() + 2 * i;
    if (std::from_chars(digits, digits + 2, bytes[i], 16).ptr != digits + 2) return std::nullopt;
  }
  return bytes;
}

/// What was last said of a user or its quota holds until HiveHub says otherwise.
constexpr std::int64_t for_ever_ms = std::int64_t{1000} * 3600 * 24 * 3650;

/// How long past its TTL a key that has become invalid is taken for an outdated credential rather than a guess.
constexpr std::int64_t once_valid_ms = 3'600'000;

std::int64_t ms(std::int64_t seconds) { return 1000 * seconds; }

/// `forget_quota` has been called since HiveHub's last answer, which then serves only during an outage.
bool is_outdated(const hub_question<tenant_id, hub_quota>::known_answer& known) {
  return known.age != freshness::absent && known.value.refresh_ms == 0;
}

/// In the order of `freshness`.
std::array<counter_cell*, 4> lookup_cells(metric_registry& metrics) {
  auto& lookups = metrics.family(metric_kind::counter, "waggle_auth_cache_total",
                                 "Key cache lookups, by the age of the cached answer", {"result"});
  return {&lookups.counter({"miss"}), &lookups.counter({"hit"}), &lookups.counter({"refresh"}), &lookups.counter({"stale"})};
}
}  // namespace

std::size_t hub_client::digest_hash::operator()(const digest& d) const {
  std::size_t h;
  std::memcpy(&h, d.data(), sizeof h);
  return h;
}

hub_client::hub_client(const hub_settings& config, hub_detector& detector, const clock& time, status_memory& statuses,
                       metric_registry& metrics)
    : config_(config),
      detector_(detector),
      time_(time),
      statuses_(statuses),
      unchecked_(metrics.counter("waggle_hub_unchecked_users_total",
                                 "Service requests admitted without a known user status from HiveHub")),
      key_lookups_(lookup_cells(metrics)),
      unchecked_growth_(metrics.counter("waggle_hub_unchecked_growth_total",
                                        "Writes admitted because HiveHub's quota check gave no answer")),
      reports_(metrics.family(metric_kind::counter, "vectorizer_hub_usage_reports_total", "Usage reports to HiveHub, by outcome",
                              {"status"})),
      joined_(metrics.counter("waggle_hub_singleflight_joined_total", "Requests that shared another request's call to HiveHub")),
      http_(config.pool_idle_max, config.pool_idle_seconds),
      key_line_("validate_key", http_, config_, time, metrics),
      user_line_("get_user", http_, config_, time, metrics),
      quota_line_("get_quota", http_, config_, time, metrics),
      check_line_("check_quota", http_, config_, time, metrics),
      report_line_("report_usage", http_, config_, time, metrics),
      log_line_("ship_logs", http_, config_, time, metrics),
      collection_line_("register_collection", http_, config_, time, metrics),
      graph_line_("graph", http_, config_, time, metrics),
      sdk_(config.api_url, {user_line_, quota_line_, check_line_, report_line_, collection_line_, graph_line_}),
      keys_({ms(config.key_ttl_seconds), ms(config.stale_max_seconds), config.cache_entries_max}, key_line_, time,
            config.inline_deadline_ms,
            metrics.counter("waggle_hub_stale_keys_served_total",
                            "Requests admitted with a stale cached key while HiveHub was unreachable"),
            joined_),
      users_({ms(config.user_ttl_seconds), for_ever_ms, config.cache_entries_max}, user_line_, time,
             config.inline_deadline_ms,
             metrics.counter("waggle_hub_stale_users_served_total",
                             "Service requests checked against a stale user status while HiveHub was unreachable"),
             joined_),
      quotas_({ms(config.quota_ttl_seconds), for_ever_ms, config.cache_entries_max}, quota_line_, time,
              config.inline_deadline_ms,
              metrics.counter("waggle_hub_stale_quotas_served_total",
                              "Requests checked against stale quotas while HiveHub was unreachable"),
              joined_),
      once_valid_({ms(config.key_ttl_seconds), once_valid_ms, config.cache_entries_max}),
      announced_({ms(config.user_ttl_seconds), 0, config.cache_entries_max}) {
  register_gauges(metrics);
}

void hub_client::register_gauges(metric_registry& metrics) {
  auto& entries = metrics.family(metric_kind::gauge, "waggle_hub_cache_entries", "Cached keys, users and quotas from HiveHub", {"cache"});
  entries.sampled({"key"}, [this] { return static_cast<double>(keys_.size()); });
  entries.sampled({"user"}, [this] { return static_cast<double>(users_.size()); });
  entries.sampled({"quota"}, [this] { return static_cast<double>(quotas_.size()); });
  auto& lookups = metrics.family(metric_kind::counter, "vectorizer_cache_requests_total", "Cache lookups", {"cache_type", "result"});
  lookups.sampled({"api_key", "hit"}, [this] { return static_cast<double>(key_lookups_[1]->value() + key_lookups_[2]->value()); });
  lookups.sampled({"api_key", "miss"}, [this] { return static_cast<double>(key_lookups_[0]->value() + key_lookups_[3]->value()); });
  metrics.family(metric_kind::gauge, "waggle_hub_calls_per_request_ratio",
                 "Calls to HiveHub per key or user lookup since startup")
      .sampled({}, [this] {
        const auto calls = key_line_.attempts() + user_line_.attempts() + quota_line_.attempts() +
                           check_line_.attempts();
        const auto requests = asked_.load();
        return requests == 0 ? 0.0 : static_cast<double>(calls) / static_cast<double>(requests);
      });
}

result<std::unique_ptr<hub_client>> hub_client::make(const hub_settings& config, hub_detector& detector, const clock& time,
                                                     status_memory& statuses, metric_registry& metrics) {
  std::unique_ptr<hub_client> made(new hub_client(config, detector, time, statuses, metrics));
  const auto key_path = read_hub_path("validate_key", config.validate_key_path, "POST", config.service_name);
  if (!key_path) return key_path.error();
  auto url = made->url_of(*key_path);
  if (!url) return failure::validation("hub.api_url", url.error().message);
  made->validate_key_url_ = std::move(*url);
  const auto take = [&](std::string_view operation, const std::string& entry, std::string_view method,
                        std::string& path) -> result<void> {
    if (entry.empty()) return {};
    auto read = read_hub_path(operation, entry, method, config.service_name);
    if (!read) return read.error();
    path = std::move(*read);
    if (auto of_nobody = made->url_of(with_user(path, {})); !of_nobody)
      return failure::validation("hub.paths." + std::string(operation), of_nobody.error().message);
    return {};
  };
  if (auto taken = take("get_user", config.get_user_path, "GET", made->get_user_path_); !taken) return taken.error();
  if (auto taken = take("get_quota", config.get_quota_path, "GET", made->get_quota_path_); !taken) return taken.error();
  if (auto taken = take("check_quota", config.check_quota_path, "POST", made->check_quota_path_); !taken) return taken.error();
  if (auto taken = take("report_usage", config.report_usage_path, "POST", made->report_usage_path_); !taken) return taken.error();
  if (auto taken = take("ship_logs", config.ship_logs_path, "POST", made->ship_logs_path_); !taken) return taken.error();
  for (const auto& pattern : config.key_patterns) {
    try {
      made->patterns_.emplace_back(pattern, std::regex::ECMAScript | std::regex::optimize);
    } catch (const std::regex_error&) {
      return failure::validation("hub.key_patterns", "'" + pattern + "' is not a regular expression");
    }
  }
  return made;
}

std::string_view hub_client::fault() const {
  if (const auto found = detector_.fault(); !found.empty()) return found;
  if ((protocol() == hub_protocol::sdk ? user_line_ : key_line_).route_missing()) return hub_routes_missing;
  std::int64_t taken_us = detector_.key_taken_us(), rejected_us = 0;
  for (const auto* line : {&key_line_, &user_line_, &quota_line_, &report_line_}) {
    taken_us = std::max(taken_us, line->key_taken_us());
    rejected_us = std::max(rejected_us, line->key_rejected_us());
  }
  return rejected_us > taken_us ? hub_key_rejected : "";
}

boost::asio::awaitable<result<bool>> hub_client::speaks_sdk() {
  const auto spoken = co_await detector_.known();
  if (!spoken) co_return spoken.error();
  co_return *spoken == hub_protocol::sdk;
}

std::optional<result<principal_ptr>> hub_client::known_owner(std::string_view key) {
  if (key.size() > limits::key_bytes_max) return std::nullopt;
  auto known = keys_.known(sha256(key));
  if (known.age != freshness::fresh) return std::nullopt;
  ++asked_;
  key_lookups_[static_cast<std::size_t>(known.age)]->add();
  return unless_expired(std::move(known.value));
}

bool hub_client::remembers(std::string_view key) { return keys_.known(sha256(key)).age != freshness::absent; }

bool hub_client::was_valid(std::string_view key) {
  const digest id = sha256(key);
  const std::lock_guard lock(once_valid_lock_);
  return once_valid_.get(id, time_.steady_us() / 1000).value;
}

boost::asio::awaitable<result<principal_ptr>> hub_client::identify(std::string_view key, bool known_only,
                                                                   std::string_view trace) {
  if (auto who = known_owner(key)) co_return std::move(*who);
  ++asked_;
  if (key.size() > limits::key_bytes_max) co_return failure(ec::auth_invalid_format);
  const digest id = sha256(key);
  auto known = keys_.known(id);
  if (known.age == freshness::absent) {
    if (known_only) co_return failure(ec::auth_rate_limit);
    if (protocol() == hub_protocol::sdk) co_return failure(ec::auth_invalid_key, std::string(hub_keys_unsupported));
    const auto fits = [key](const std::regex& p) { return std::regex_match(key.begin(), key.end(), p); };
    if (std::none_of(patterns_.begin(), patterns_.end(), fits)) co_return failure(ec::auth_invalid_format);
  }
  key_lookups_[static_cast<std::size_t>(known.age)]->add();
  if (known_only) co_return unless_expired(std::move(known.value));
  // An unknown key is refused until its call ends, so one that hangs must make way for another.
  hub_call how{std::string(key), std::string(trace), known.age == freshness::absent};
  auto ask = [this, how = std::move(how)] { return validate(how.item, how); };
  auto who = co_await keys_.ask(id, std::move(known), std::move(ask));
  if (!who) co_return who.error();
  co_return unless_expired(std::move(*who));
}

boost::asio::awaitable<result<hub_verdict<principal_ptr>>> hub_client::validate(const std::string& key, hub_call how) {
  const auto sdk = co_await speaks_sdk();
  if (!sdk) co_return sdk.error();
  if (*sdk) co_return failure(ec::auth_invalid_key, std::string(hub_keys_unsupported));
  http_client_request request;
  request.url = validate_key_url_;
  request.body = validate_key_request(key);
  result<hub_verdict<principal_ptr>> said = failure(ec::internal_error);
  hub_line::reader read = [&](const http_client_reply& reply) -> result<void> {
    said = read_key_answer(reply.status, reply.body, prefix_of_key(key));
    if (!said) return said.error();
    if (said->value && said->value->tenant) note_plan(*said->value->tenant, read_plan(reply.body));
    return {};
  };
  const auto called = co_await key_line_.call(std::move(request), std::move(read), std::move(how));
  if (!called) co_return called.error();
  if (said->value) {
    const std::lock_guard lock(once_valid_lock_);
    once_valid_.put(sha256(key), true, time_.steady_us() / 1000);
  }
  // The user's status is part of it: known, should the other question find HiveHub silent.
  if (said->value && said->value->tenant && !is_announced_inactive(*said->value->tenant)) {
    users_.learn(*said->value->tenant, !said->value->suspended);
    statuses_.note(*said->value->tenant, !said->value->suspended);
  }
  co_return std::move(said);
}

boost::asio::awaitable<bool> hub_client::is_active(tenant_id user, std::string_view trace) {
  ++asked_;
  auto known = users_.known(user);
  if (known.age == freshness::fresh) co_return known.value;
  if (get_user_path_.empty()) co_return known.age == freshness::absent ? !statuses_.is_inactive(user) : known.value;
  auto ask = [this, user, trace = std::string(trace)] { return look_up(user, trace); };
  const auto active = co_await users_.ask(user, std::move(known), std::move(ask));
  if (active) co_return *active;
  if (active.error().code != ec::hub_unavailable || statuses_.is_inactive(user)) co_return false;
  unchecked_.add();
  co_return true;
}

boost::asio::awaitable<result<bool>> hub_client::user_exists(tenant_id user, std::string_view trace) {
  auto known = users_.known(user);
  if (get_user_path_.empty()) {
    if (known.age != freshness::absent) co_return true;
    co_return failure(ec::tenant_not_found, "Tenant " + to_string(user) + " is unknown to this node, and hub.paths.get_user is empty; "
                                            "check the ID, or send a request with one of the tenant's keys first");
  }
  auto ask = [this, user, trace = std::string(trace)] { return look_up(user, trace); };
  // Data changes hands on this answer, so the cache serves only while HiveHub is silent.
  const bool remembered = std::exchange(known.age, freshness::absent) != freshness::absent;
  const auto active = co_await users_.ask(user, std::move(known), std::move(ask));
  // The refusal of an unknown user has this code; a suspended user is a value.
  if (!active && active.error().code != ec::tenant_suspended) co_return remembered ? result<bool>(true) : active.error();
  co_return active.has_value();
}

void hub_client::forget_key(std::string_view key_id, std::string_view sha256_hex) {
  const auto hash = digest_of(sha256_hex);
  keys_.forget_if([&](const digest& known, const principal_ptr& who) {
    return (!key_id.empty() && who->key_id == key_id) || known == hash;
  });
}

void hub_client::forget_keys_of(const tenant_id& user) {
  keys_.forget_if([&](const digest&, const principal_ptr& who) { return who->tenant == user; });
}

void hub_client::forget_quota(const tenant_id& user) {
  auto last = quotas_.known(user).value;
  last.refresh_ms = 0;
  quotas_.forget_if([&](const tenant_id& known, const hub_quota&) { return known == user; });
  quotas_.learn(user, std::move(last));
  ++quota_version_;
}

void hub_client::note_plan(const tenant_id& user, const std::optional<std::string>& plan) {
  if (plans_ && plan) plans_->note_plan(user, *plan);
}

bool hub_client::is_announced_inactive(const tenant_id& user) {
  const std::lock_guard lock(announced_lock_);
  const auto said = announced_.get(user, time_.steady_us() / 1000);
  return said.age != freshness::absent && !said.value;
}

void hub_client::learn_status(const tenant_id& user, bool active) {
  {
    const std::lock_guard lock(announced_lock_);
    announced_.put(user, active, time_.steady_us() / 1000);
  }
  // The answers about its keys say how the user was.
  forget_keys_of(user);
  users_.forget_if([&](const tenant_id& known, bool) { return known == user; });
  users_.learn(user, active);
  statuses_.note(user, active);
}

boost::asio::awaitable<result<hub_verdict<bool>>> hub_client::look_up(const tenant_id& user, const std::string& trace) {
  const auto sdk = co_await speaks_sdk();
  if (!sdk) co_return sdk.error();
  if (*sdk) {
    const auto exists = co_await sdk_.user_exists(user, trace);
    if (!exists) co_return exists.error();
    // The SDK has no user status: only events suspend and resume.
    hub_verdict<bool> status{*exists && !statuses_.is_inactive(user) && !is_announced_inactive(user), std::nullopt};
    if (!*exists) status.refusal = failure(ec::tenant_suspended);
    co_return status;
  }
  auto url = url_of(with_user(get_user_path_, user));
  if (!url) co_return url.error();
  http_client_request request;
  request.method = "GET";
  request.url = std::move(*url);
  result<hub_verdict<bool>> said = failure(ec::internal_error);
  hub_line::reader read = [&](const http_client_reply& reply) -> result<void> {
    said = read_user_answer(reply.status, reply.body, user, !statuses_.is_inactive(user) && !known_inactive(user));
    if (!said) return said.error();
    if (!said->refusal) note_plan(user, read_plan(reply.body));
    return {};
  };
  hub_call how{"", trace};
  const auto called = co_await user_line_.call(std::move(request), std::move(read), std::move(how));
  if (!called) co_return called.error();
  if (!said->refusal) statuses_.note(user, said->value);
  co_return std::move(said);
}

hub_quota hub_client::dated(hub_quota said) const {
  said.said_ms = time_.unix_ms();
  said.refresh_ms = said.said_ms + cache_ages{ms(config_.quota_ttl_seconds)}.refresh_ms();
  return said;
}

/// Once a lease has ended it is asked for again, however young the answer is.
hub_client::quota_answer hub_client::quota_of(const tenant_id& user) {
  auto known = quotas_.known(user);
  const auto ends_ms = known.value.expires_ms;
  if (ends_ms > 0 && time_.unix_ms() >= ends_ms) known.age = freshness::stale;
  return known;
}

std::optional<hub_quota> hub_client::known_quota(const tenant_id& user) {
  const auto known = quota_of(user);
  if (is_outdated(known)) return std::nullopt;
  if (get_quota_path_.empty()) return hub_quota{};
  if (known.age != freshness::fresh) return std::nullopt;
  return known.value;
}

boost::asio::awaitable<result<hub_quota>> hub_client::quota(tenant_id user, std::string_view trace) {
  auto known = quota_of(user);
  const bool outdated = is_outdated(known);
  if (get_quota_path_.empty() && !outdated) co_return hub_quota{};
  if (outdated) known.age = freshness::absent;
  auto ask = [this, user, trace = std::string(trace)] { return look_up_quota(user, trace); };
  auto said = co_await quotas_.ask(user, known, std::move(ask));
  if (get_quota_path_.empty()) co_return hub_quota{};
  if (!said && said.error().code == ec::hub_unavailable && outdated && known.value.said_ms != 0) co_return known.value;
  co_return said;
}

boost::asio::awaitable<result<hub_verdict<hub_quota>>> hub_client::look_up_quota(const tenant_id& user,
                                                                                const std::string& trace) {
  const auto sdk = co_await speaks_sdk();
  if (!sdk) co_return sdk.error();
  const auto known = quotas_.known(user);
  // Under `paths` the limits need not name the plan, so a change of plan shows only in the answer about the user.
  // That answer must not end a suspension that an event has just announced.
  bool needs_plan = !*sdk && is_outdated(known) && plans_ && plans_->has_plans() && !get_user_path_.empty() &&
                    !is_announced_inactive(user);
  if (get_quota_path_.empty()) {
    if (needs_plan)
      if (const auto asked = co_await look_up(user, trace); !asked) co_return asked.error();
    co_return hub_verdict<hub_quota>{dated({}), std::nullopt};
  }
  if (*sdk) {
    const auto last = known.value.said_ms == 0 ? std::nullopt : std::optional(known.value);
    const auto given = co_await sdk_.vector_quota(user, last, trace);
    if (!given) co_return given.error();
    auto limits = given->value_or(hub_quota{});
    note_plan(user, limits.plan);
    quotas_.offer(user, dated(limits));
    if (*given) co_await sdk_.add_graph_quota(user, limits, trace);
    if (*given && plans_) plans_->note_limits(user, limits);
    co_return hub_verdict<hub_quota>{dated(limits), std::nullopt};
  }
  auto url = url_of(with_user(get_quota_path_, user));
  if (!url) co_return url.error();
  http_client_request request;
  request.method = "GET";
  request.url = std::move(*url);
  result<hub_verdict<hub_quota>> said = failure(ec::internal_error);
  hub_line::reader read = [&](const http_client_reply& reply) -> result<void> {
    said = read_quota_answer(reply.status, reply.body);
    if (!said) return said.error();
    said->value = dated(said->value);
    const auto plan = read_plan(reply.body);
    note_plan(user, plan);
    needs_plan = needs_plan && !plan && !said->refusal;
    if (plans_) plans_->note_limits(user, said->value);
    return {};
  };
  hub_call how{"", trace};
  const auto called = co_await quota_line_.call(std::move(request), std::move(read), std::move(how));
  if (!called) co_return called.error();
  if (needs_plan) {
    quotas_.offer(user, said->value);
    (void)co_await look_up(user, trace);  // Should it fail, the next answer about a key or the user names the plan.
  }
  co_return std::move(said);
}

boost::asio::awaitable<std::optional<growth_opinion>> hub_client::check_quota(tenant_id user, std::string_view operation,
                                                                              std::uint64_t size, std::string trace) {
  std::optional<growth_opinion> said;
  // The request has asked for its user and limits already, and does not wait for a probe again.
  const auto spoken = protocol();
  if (spoken == hub_protocol::sdk) {
    const auto opinion = co_await sdk_.may_grow(user, operation, size, trace);
    if (opinion) said = *opinion;
  } else if (auto url = url_of(with_user(check_quota_path_, user)); url && spoken == hub_protocol::paths) {
    http_client_request request;
    request.url = std::move(*url);
    request.body = check_quota_request(user, operation, size);
    hub_line::reader read = [&said](const http_client_reply& reply) -> result<void> {
      auto opinion = read_check_quota_answer(reply.status, reply.body);
      if (!opinion) return opinion.error();
      said = *opinion;
      return {};
    };
    // The line warns of a hub that is silent.
    hub_call how{to_string(user), std::move(trace), true};
    (void)co_await check_line_.call(std::move(request), std::move(read), std::move(how));
  }
  if (!said) unchecked_growth_.add();
  co_return said;
}

boost::asio::awaitable<result<void>> hub_client::report_usage(tenant_id user, std::string body, std::string idempotency_key) {
  auto url = url_of(with_user(report_usage_path_, user));
  if (!url) co_return url.error();
  http_client_request request;
  request.url = std::move(*url);
  request.body = std::move(body);
  request.headers.push_back({"Idempotency-Key", std::move(idempotency_key)});
  int status = 0;
  hub_line::reader read = [&status](const http_client_reply& reply) -> result<void> {
    status = reply.status;
    return {};
  };
  hub_call how{to_string(user), ""};
  how.reads_rejections = true;
  auto sent = co_await report_line_.call(std::move(request), std::move(read), std::move(how));
  if (sent && status == 404) sent = failure(ec::tenant_not_found, "HiveHub does not know the user");
  if (sent && status >= 400 && status != 409) sent = rejection("the report", status);
  reports_.counter({!sent ? "failure" : status == 409 ? "duplicate" : "success"}).add();
  co_return in_operators_words(sent);
}

boost::asio::awaitable<result<bool>> hub_client::takes_totals() {
  const auto sdk = co_await speaks_sdk();
  co_return in_operators_words(sdk);
}

boost::asio::awaitable<result<void>> hub_client::report_totals(const hub_totals& totals, const totals_source& source) {
  const auto sent = co_await sdk_.report(totals, source);
  reports_.counter({sent ? "success" : "failure"}).add();
  co_return in_operators_words(sent);
}

/// The SDK has no operation log, so this call is the same under both protocols.
boost::asio::awaitable<result<void>> hub_client::ship_logs(std::string body) {
  auto url = url_of(ship_logs_path_);
  if (!url) co_return url.error();
  http_client_request request;
  request.url = std::move(*url);
  request.body = std::move(body);
  hub_line::reader read = [](const http_client_reply& reply) { return read_logs_answer(reply.status, reply.body); };
  hub_call how;
  co_return co_await log_line_.call(std::move(request), std::move(read), std::move(how));
}

result<principal_ptr> hub_client::unless_expired(principal_ptr who) const {
  if (!who->expires_at.empty() && format_rfc3339(time_.unix_ms()).substr(0, who->expires_at.size()) >= who->expires_at)
    return failure(ec::auth_key_expired);
  return who;
}

}  // namespace waggle
