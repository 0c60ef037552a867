#include "net/hub/hub_probe.hpp"

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

#include "base/error.hpp"
#include "base/uuid.hpp"
#include "config/hub_protocol.hpp"
#include "config/settings.hpp"
#include "net/hub/hub_wire.hpp"
#include "net/hub/sdk_wire.hpp"

namespace waggle {
namespace {

constexpr std::size_t probe_key_digits = 32;
constexpr int status_unauthorized = 401, status_forbidden = 403, status_timeout = 408, status_too_many = 429;
constexpr int status_server_error = 500, status_not_implemented = 501;

/// Such a response says nothing about the route.
bool is_outage(int status) {
  return status == 0 || status == status_timeout || status == status_too_many ||
         (status >= status_server_error && status != status_not_implemented);
}

}  // namespace

result<hub_probe> hub_probe::make(const hub_settings& config, hub_protocol preferred) {
  using enum probe_request::subject;
  hub_probe probe;
  probe.nobody_.bytes = random_uuid_v4();
  auto& requests = probe.requests_;

  const auto validate = read_hub_path("validate_key", config.validate_key_path, "POST", config.service_name);
  if (!validate) return validate.error();
  const auto no_key = "hh_test_" + std::string(probe_key_digits, '0');
  requests.push_back({key, hub_protocol::paths, "POST", *validate, validate_key_request(no_key)});

  const auto list = hub_sdk::list_collections(probe.nobody_);
  requests.push_back({collections, hub_protocol::sdk, list.method, list.target, list.body});
  if (preferred == hub_protocol::sdk) std::swap(requests[0], requests[1]);

  // A HiveHub whose tenants all come through its gateway needs no route for keys.
  if (config.get_user_path.empty()) return probe;
  const auto look_up = read_hub_path("get_user", config.get_user_path, "GET", config.service_name);
  if (!look_up) return look_up.error();
  requests.push_back({user, hub_protocol::paths, "GET", with_user(*look_up, probe.nobody_), ""});
  return probe;
}

bool hub_probe::is_understood(const probe_request& asked, int status, std::string_view body) const {
  if (status == hub_sdk::status_not_found) return is_hub_not_found(body);
  if (!hub_sdk::is_success(status)) return false;
  if (asked.about == probe_request::subject::key) return read_key_answer(status, body, "").has_value();
  return asked.about == probe_request::subject::collections && hub_sdk::read_collections(body, nobody_).has_value();
}

void hub_probe::take(int status, std::string_view body) {
  using enum probe_verdict::kind;
  const auto& asked = requests_.at(done_++);
  if (is_understood(asked, status, body)) {
    verdict_ = {speaks, asked.protocol, asked.about == probe_request::subject::user, verdict_.status};
    done_ = requests_.size();
  } else if (is_outage(status)) {
    // A HiveHub that speaks both must not lose the preferred protocol to an outage of one route.
    verdict_ = {.is = unavailable, .status = status};
    done_ = requests_.size();
  } else if (status == status_unauthorized || status == status_forbidden) {
    // The protocols present the key differently, so the other may still succeed.
    verdict_ = {.is = rejects_key, .status = status};
  } else if (verdict_.status == 0) {
    verdict_.status = status;
  }
}

}  // namespace waggle
