#include "tools/wagglectl/doctor_hub.hpp"

#include "base/uuid.hpp"
#include "net/hub/hub_wire.hpp"
#include "net/hub/sdk_wire.hpp"
#include "tools/wagglectl/hub_connection.hpp"
#include "tools/wagglectl/json_access.hpp"
#include "tools/wagglectl/node_settings.hpp"

namespace waggle::ctl {
namespace {

constexpr std::size_t usage_error_bytes_max = 1000;
constexpr const char* hub_check = "hub protocol";
constexpr const char* probe_remedy = "run doctor with the node's --config and environment to probe HiveHub";

std::string protocol_name(bool sdk) { return sdk ? "sdk" : "paths"; }

struct hub_probe {
  int status = 0;
  bool understood = false;
};

/// Asks for a user or a key that does not exist, which changes nothing at HiveHub.
outcome<hub_probe> probe_protocol(const hub_settings& hub, int timeout_ms) {
  auto client = connect_to_hub(hub, timeout_ms);
  if (!client) return client.error();
  tenant_id nobody;
  nobody.bytes = random_uuid_v4();
  auto call = hub_sdk::list_collections(nobody);
  if (!hub.sdk) {
    const auto path = read_hub_path("validate_key", hub.validate_key_path, "POST", hub.service_name);
    if (!path) return command_failure(exit_code::usage, path.error().message);
    call = {"POST", *path, validate_key_request("hh_test_" + std::string(32, '0'))};
  }
  const auto response = send_to_hub(*client, hub, call.method, call.target, call.body);
  if (!response) return response.error();
  const int status = response->status;
  if (status / 100 != 2) return hub_probe{status, status == 404 && is_hub_not_found(response->body)};
  return hub_probe{status, hub.sdk ? hub_sdk::read_collections(response->body, nobody).has_value()
                                   : read_key_answer(status, response->body, "").has_value()};
}

finding probe_hub(hub_settings hub, int timeout_ms) {
  const auto configured = protocol_name(hub.sdk), other = protocol_name(!hub.sdk);
  const auto first = probe_protocol(hub, timeout_ms);
  if (!first) return {hub_check, verdict::warning, first.error().message, first.error().remedy};
  if (first->understood) return {hub_check, verdict::ok, "HiveHub speaks " + configured, ""};
  const auto answered = " (status " + std::to_string(first->status) + ")";
  if (first->status >= 500 || first->status == 429)
    return {hub_check, verdict::warning, "HiveHub is unavailable" + answered, "run doctor again later"};
  hub.sdk = !hub.sdk;
  if (const auto second = probe_protocol(hub, timeout_ms); second && second->understood)
    return {hub_check, verdict::fault, "HiveHub speaks " + other + ", but hub.protocol is " + configured,
            "set hub.protocol: " + other + " on every node"};
  if (first->status == 401 || first->status == 403)
    return {hub_check, verdict::fault, "HiveHub rejects the service key" + answered, "check hub.service_api_key"};
  return {hub_check, verdict::fault, "HiveHub answers in neither protocol" + answered,
          "check hub.api_url and hub.service_api_key"};
}

/// `response` is that of /cluster/health, and `health` its body.
std::optional<finding> judge_nodes_view(const http_response& response, json_value health) {
  // The operator's own key meets the missing route too, and then the 503 says so.
  if (response.body.find(hub_routes_missing) != std::string::npos) {
    const bool sdk = text_of(health["hivehub_protocol"]) == "sdk";
    return finding{hub_check, verdict::fault, "HiveHub lacks the routes of hub.protocol: " + protocol_name(sdk),
                   "set hub.protocol: " + protocol_name(!sdk) + " or correct hub.api_url; " + probe_remedy};
  }
  if (response.body.find(hub_keys_unsupported) != std::string::npos)
    return finding{hub_check, verdict::warning, "hub.protocol is sdk, so the node accepts no HiveHub key",
                   probe_remedy};
  if (health["hivehub_error"].is_string())
    return finding{hub_check, verdict::fault, printable(text_of(health["hivehub_error"])), probe_remedy};
  const auto connection = text_of(health["hivehub_connection"]);
  if (connection == "connected") return finding{hub_check, verdict::ok, "the node has met no missing route", ""};
  if (connection == "disconnected") return finding{hub_check, verdict::warning, "the node's calls fail", probe_remedy};
  return std::nullopt;
}

}  // namespace

void examine_hub(command_context& context, const std::string& config_file, std::vector<finding>& out) {
  http_request request;
  request.target = "/cluster/health";
  const auto response = context.api().raw(request);
  json_parser parser;
  const auto parsed = parser.parse(response ? response->body : std::string());
  const auto health = parsed ? *parsed : json_value();
  if (const auto unbilled = text_of(health["usage_error"]); !unbilled.empty())
    out.push_back({"usage reports", verdict::fault, printable(unbilled, usage_error_bytes_max),
                   "the node keeps and resends the usage; see the runbook 'Usage reports are stuck'"});
  const auto node = node_settings(config_file);
  if (!node && !config_file.empty())
    out.push_back({hub_check, verdict::fault, node.error().message, "name the node's configuration file"});
  else if (node && node->hub.enabled && !node->hub.service_api_key.empty())
    out.push_back(probe_hub(node->hub, context.client.timeout_ms));
  else if (auto seen = response ? judge_nodes_view(*response, health) : std::nullopt)
    out.push_back(std::move(*seen));
}

}  // namespace waggle::ctl
