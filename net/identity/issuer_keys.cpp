#include "net/identity/issuer_keys.hpp"

#include <algorithm>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <functional>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/runtime/async_event.hpp"
#include "actors/runtime/task_group.hpp"
#include "base/error.hpp"
#include "base/json.hpp"
#include "base/log.hpp"
#include "config/protocol_settings.hpp"
#include "metrics/metrics.hpp"
#include "net/http/client.hpp"
#include "net/http/site_policy.hpp"

namespace waggle {
namespace {

/// Anybody can send a token with an unknown key id, so this bounds what strangers make the node ask of the issuer.
constexpr std::chrono::seconds fetch_distance_min{5};
constexpr int issuer_timeout_ms = 5000;

failure fetch_failure(std::string why) { return {ec::io_error, std::move(why)}; }

bool member_is(const json_value& object, std::string_view name, std::string_view text) {
  return object[name].is_string() && object[name].as_string() == text;
}

/// RFC 8414 and OpenID Connect Discovery, in the order in which MCP's clients try them.
std::vector<std::string> metadata_urls(std::string issuer) {
  if (issuer.ends_with('/')) issuer.pop_back();
  const auto origin = issuer.substr(0, issuer.find('/', issuer.find("://") + 3));
  const auto path = issuer.substr(origin.size());
  std::vector urls{origin + "/.well-known/oauth-authorization-server" + path,
                   origin + "/.well-known/openid-configuration" + path};
  if (!path.empty()) urls.push_back(issuer + "/.well-known/openid-configuration");
  return urls;
}

result<std::string> read_jwks_uri(std::string_view metadata, const std::string& issuer) {
  json_parser parser;
  const auto root = parser.parse(metadata);
  if (!root || !(*root)["issuer"].is_string()) return fetch_failure("is not an issuer's metadata");
  if (!member_is(*root, "issuer", issuer))
    return fetch_failure("names the issuer " + (*root)["issuer"].to_text() + ", and the two must be equal");
  if (!(*root)["jwks_uri"].is_string()) return fetch_failure("has no jwks_uri");
  std::string uri((*root)["jwks_uri"].as_string());
  const auto url = parse_http_url(uri);
  if (!url || (!url->tls && (issuer.starts_with("https:") || !is_loopback_name(url->host))))
    return fetch_failure("has a jwks_uri that is not https");
  return uri;
}

bool verifies_signatures(const json_value& jwk) {
  return (member_is(jwk, "kty", "RSA") || member_is(jwk, "kty", "EC")) &&
         (jwk["use"].missing() || member_is(jwk, "use", "sig"));
}

}  // namespace

issuer_keys::issuer_keys(runtime& rt, const oauth_settings& config, metric_registry& metrics)
    : issuer_(config.issuer),
      refresh_interval_(std::chrono::seconds(config.key_refresh_seconds)),
      failures_(metrics.counter("waggle_oauth_key_failures_total", "Failed fetches of the OAuth issuer's keys")),
      tasks_(rt, "oauth_keys") {}

void issuer_keys::start() {
  tasks_.supervise([this] { return run(); });
}

std::vector<std::string> issuer_keys::find(std::string_view key_id) const {
  const std::scoped_lock lock(mutex_);
  std::vector<std::string> found;
  for (const auto& key : keys_)
    if (key_id.empty() ? keys_.size() == 1 : key.id == key_id) found.push_back(key.jwk);
  return found;
}

std::string issuer_keys::fault() const {
  const std::scoped_lock lock(mutex_);
  return fault_;
}

boost::asio::awaitable<result<void>> issuer_keys::wait_for(std::string_view key_id, wait_time timeout) {
  if (!failing_) {
    const auto next = begun_ + 1;
    wanted_ = true;
    asked_.notify();
    std::function<bool()> is_over = [this, next, key_id] {
      return ended_ >= next || failing_ || !find(key_id).empty();
    };
    const bool over = co_await fetched_.wait(std::move(is_over), timeout);
    if (over && !failing_) co_return result<void>();
  }
  failure unknown(ec::not_ready, "The access token cannot be checked because its issuer's keys are unavailable; retry");
  unknown.retry_after_seconds = static_cast<int>(fetch_distance_min.count());
  co_return unknown;
}

task_group::task issuer_keys::run() {
  const auto distance = std::min<wait_time>(fetch_distance_min, refresh_interval_);
  const std::function<bool()> is_due = [this] { return wanted_ || failing_; };
  for (bool running = true; running;) {
    wanted_ = false;
    const auto number = ++begun_;
    auto fetched = co_await fetch();
    store(std::move(fetched));
    ended_ = number;
    fetched_.notify();
    running = co_await tasks_.sleep(distance);
    if (running) running = co_await tasks_.wait(asked_, is_due, refresh_interval_ - distance);
  }
}

void issuer_keys::store(result<std::vector<signing_key>> fetched) {
  std::string fault;
  if (!fetched || fetched->empty()) {
    fault = "The keys of mcp.oauth.issuer cannot be fetched: " +
            (fetched ? "its key set has no RSA or EC signing key" : fetched.error().message);
    failures_.add();
  }
  const std::scoped_lock lock(mutex_);
  if (!fault.empty() && fault != fault_) log_event(log_level::error, "oauth", fault);
  if (fault.empty() && (!fault_.empty() || keys_.empty()))
    log_event(log_level::info, "oauth", "Fetched the issuer's keys", {{"issuer", issuer_}, {"keys", fetched->size()}});
  if (fetched) keys_ = std::move(*fetched);  // also an empty set: the issuer has withdrawn its keys
  failing_ = !fault.empty();
  fault_ = std::move(fault);
}

/// The message of a failure continues a sentence about the URL.
boost::asio::awaitable<result<std::string>> issuer_keys::get(std::string url) {
  auto parsed = parse_http_url(url);
  if (!parsed) co_return fetch_failure("is not a URL");
  http_client_request request;
  request.method = "GET";
  request.url = std::move(*parsed);
  request.timeout_ms = issuer_timeout_ms;
  auto reply = co_await http_.call(std::move(request));
  if (!reply) co_return fetch_failure("cannot be reached (" + reply.error().log_text + ")");
  if (reply->status != 200) co_return fetch_failure("answers with status " + std::to_string(reply->status));
  co_return std::move(reply->body);
}

boost::asio::awaitable<result<std::string>> issuer_keys::discover_jwks_uri() {
  const auto urls = metadata_urls(issuer_);
  std::string problems;
  for (const auto& url : urls) {
    auto found = co_await get(url);
    if (found) found = read_jwks_uri(*found, issuer_);
    if (found) co_return found;
    problems.append(problems.empty() ? "" : "; ").append(url).append(" ").append(found.error().message);
  }
  co_return fetch_failure(problems);
}

auto issuer_keys::fetch() -> boost::asio::awaitable<result<std::vector<signing_key>>> {
  const auto uri = co_await discover_jwks_uri();
  if (!uri) co_return uri.error();
  const auto body = co_await get(*uri);
  if (!body) co_return fetch_failure(*uri + " " + body.error().message);
  json_parser parser;
  const auto root = parser.parse(*body);
  if (!root || !(*root)["keys"].is_array()) co_return fetch_failure(*uri + " is not a JSON Web Key Set");
  std::vector<signing_key> keys;
  for (const auto element : (*root)["keys"].as_array())
    if (const json_value jwk(element); verifies_signatures(jwk))
      keys.push_back({std::string(jwk["kid"].is_string() ? jwk["kid"].as_string() : ""), jwk.to_text()});
  co_return keys;
}

}  // namespace waggle
