#pragma once
// The node's line to HiveHub (contract hub.md): asks what a key may do and whether a user is active, and remembers the
// answers (hub_question). A cached key costs one hash and one look-up. Coroutines on the callers' contexts: nothing blocks.
// Owned by the node; any thread; destroy it before the io_contexts.
#include <array>
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <memory>
#include <mutex>
#include <regex>
#include <vector>

#include "actors/protocol/hub_api.hpp"
#include "actors/protocol/plan_memory.hpp"
#include "net/hub/hub_detector.hpp"
#include "net/hub/hub_line.hpp"
#include "net/hub/hub_question.hpp"
#include "net/hub/sdk_client.hpp"

namespace waggle {

class hub_client final : public hub_api {
 public:
  /// VALIDATION_ERROR that names the key of the configuration which can't be used.
  static result<std::unique_ptr<hub_client>> make(const hub_settings& config, hub_detector& detector, const clock& time,
                                                  status_memory& statuses, metric_registry& metrics);

  /// Who the key belongs to. AUTH_INVALID_FORMAT (without a call), AUTH_INVALID_KEY, AUTH_KEY_EXPIRED, FORBIDDEN, or
  /// HUB_UNAVAILABLE with Retry-After when nobody can say.
  /// `known_only`: AUTH_RATE_LIMIT instead of a call. `trace`, here and below: the traceparent of the request that asks.
  boost::asio::awaitable<result<principal_ptr>> identify(std::string_view key, bool known_only, std::string_view trace);
  /// The same without waiting, when HiveHub has said so of late.
  std::optional<result<principal_ptr>> known_owner(std::string_view key);
  /// HiveHub has vouched for the key, however long ago.
  bool remembers(std::string_view key);
  /// HiveHub accepted the key within about the last hour, whatever it has said since.
  bool was_valid(std::string_view key);
  /// Whether HiveHub knows the user, active or not. An error if it cannot be asked and has not said so before.
  boost::asio::awaitable<result<bool>> user_exists(tenant_id user, std::string_view trace);
  /// Whether the user may use the node: false for a suspended user, and for one that HiveHub does not know. When HiveHub is
  /// silent, what it said last; true when it never said anything, for who asks is HiveHub's own service.
  boost::asio::awaitable<bool> is_active(tenant_id user, std::string_view trace);
  /// HiveHub's last word on the user was that it is not active. Asks nobody.
  bool known_inactive(const tenant_id& user) {
    const auto known = users_.known(user);
    return known.age != freshness::absent && !known.value;
  }
  /// What is wrong with the configuration, by HiveHub's last answers; "" if nothing is known to be.
  std::string_view fault() const;
  hub_protocol protocol() const { return detector_.protocol(); }
  /// False while calls are held back.
  bool reachable() {
    return protocol() != hub_protocol::unknown && !key_line_.open() && !user_line_.open() && !quota_line_.open() && !check_line_.open();
  }

  /// Before the first call.
  void tell_plans_to(plan_memory& plans) { plans_ = &plans; }

  reply<hub_quota> quota(tenant_id user, std::string_view trace) override;
  std::optional<hub_quota> known_quota(const tenant_id& user) override;
  boost::asio::awaitable<std::optional<growth_opinion>> check_quota(tenant_id user, std::string_view operation,
                                                                    std::uint64_t size, std::string trace) override;
  reply<bool> takes_totals() override;
  reply<void> report_usage(tenant_id user, std::string body, std::string idempotency_key) override;
  reply<void> report_totals(const hub_totals& totals, const totals_source& source) override;
  reply<void> ship_logs(std::string body) override;
  void remember_in(hub_memory& memory) override { sdk_.remember_in(memory); }
  /// The gateway has named a project of the user.
  void note_project(const tenant_id& user, const hub_uuid& project) { sdk_.note_project(user, project); }
  std::uint64_t quota_version() const override { return quota_version_; }
  void forget_key(std::string_view key_id, std::string_view sha256_hex) override;
  void forget_keys_of(const tenant_id& user) override;
  void forget_quota(const tenant_id& user) override;
  void learn_status(const tenant_id& user, bool active) override;

 private:
  using digest = std::array<std::uint8_t, 32>;
  struct digest_hash {
    std::size_t operator()(const digest& d) const;
  };

  hub_client(const hub_settings& config, hub_detector& detector, const clock& time, status_memory& statuses, metric_registry& metrics);
  void register_gauges(metric_registry& metrics);
  result<http_client_url> url_of(const std::string& path) const { return hub_url(config_, path); }
  /// HUB_UNAVAILABLE while the protocol is unknown.
  reply<bool> speaks_sdk();
  boost::asio::awaitable<result<hub_verdict<principal_ptr>>> validate(const std::string& key, hub_call how);
  boost::asio::awaitable<result<hub_verdict<bool>>> look_up(const tenant_id& user, const std::string& trace);
  boost::asio::awaitable<result<hub_verdict<hub_quota>>> look_up_quota(const tenant_id& user, const std::string& trace);
  hub_quota dated(hub_quota said) const;
  void note_plan(const tenant_id& user, const std::optional<std::string>& plan);
  result<principal_ptr> unless_expired(principal_ptr who) const;
  bool is_announced_inactive(const tenant_id& user);
  using quota_answer = hub_question<tenant_id, hub_quota>::known_answer;
  quota_answer quota_of(const tenant_id& user);

  const hub_settings config_;
  hub_detector& detector_;
  const clock& time_;
  status_memory& statuses_;
  plan_memory* plans_ = nullptr;
  http_client_url validate_key_url_;
  std::string get_user_path_;      ///< "": not asked
  std::string get_quota_path_;     ///< likewise
  std::string check_quota_path_;   ///< likewise
  std::string report_usage_path_;  ///< "": not told
  std::string ship_logs_path_;     ///< likewise
  std::vector<std::regex> patterns_;
  std::atomic<std::uint64_t> asked_{0};  ///< times that a key or a user was looked up: once a request
  std::atomic<std::uint64_t> quota_version_{0};
  counter_cell& unchecked_;
  std::array<counter_cell*, 4> key_lookups_;  ///< by freshness
  counter_cell& unchecked_growth_;
  metric_family& reports_;
  counter_cell& joined_;
  http_client http_;
  hub_line key_line_, user_line_, quota_line_, check_line_, report_line_, log_line_, collection_line_, graph_line_;
  hub_sdk::client sdk_;
  hub_question<digest, principal_ptr, digest_hash> keys_;
  hub_question<tenant_id, bool> users_;
  hub_question<tenant_id, hub_quota> quotas_;
  std::mutex once_valid_lock_;
  expiring_cache<digest, bool, digest_hash> once_valid_;
  std::mutex announced_lock_;
  expiring_cache<tenant_id, bool> announced_;  ///< what events have said of users lately
};

}  // namespace waggle
