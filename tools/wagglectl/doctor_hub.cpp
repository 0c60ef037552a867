#include "tools/wagglectl/doctor_hub.hpp"

#include "net/hub/hub_faults.hpp"
#include "net/hub/hub_probe.hpp"
#include "net/hub/hub_wire.hpp"
#include "tools/wagglectl/hub_connection.hpp"
#include "tools/wagglectl/json_access.hpp"
#include "tools/wagglectl/node_settings.hpp"

namespace waggle::ctl {
namespace {

constexpr std::size_t usage_error_bytes_max = 1000;
constexpr const char* hub_check = "hub protocol";
constexpr const char* probe_remedy = "run doctor with the node's --config and environment to probe HiveHub";

finding judge_hub(const hub_settings& hub, int timeout_ms) {
  auto client = connect_to_hub(hub, timeout_ms);
  const auto probed = client ? probe_hub(*client, hub) : client.error();
  if (!probed) return {hub_check, verdict::warning, probed.error().message, probed.error().remedy};
  if (probed->protocol == hub_protocol::unknown) {
    const auto why = failure_of_probe(*probed);
    const bool outage = probed->is == probe_verdict::kind::unavailable;
    return {hub_check, outage ? verdict::warning : verdict::fault, why.message, why.remedy};
  }
  const std::string spoken(name_of(probed->protocol));
  if (hub.protocol != hub_protocol::unknown && hub.protocol != probed->protocol)
    return {hub_check, verdict::fault,
            "HiveHub speaks " + spoken + ", but the configuration is for " + std::string(name_of(hub.protocol)),
            "set hub.protocol: " + spoken + " on every node"};
  if (probed->lacks_key_validation)
    return {hub_check, verdict::fault, "HiveHub speaks paths, but validates no keys", "check hub.paths.validate_key"};
  return {hub_check, verdict::ok, "HiveHub speaks " + spoken, ""};
}

/// `response` is that of /cluster/health, and `health` its body.
std::optional<finding> judge_nodes_view(const http_response& response, json_value health) {
  // The operator's own key may meet the fault too, and then the response is a client's 503.
  const auto says = [&response](std::string_view text) { return response.body.find(text) != std::string::npos; };
  std::string_view fault;
  for (const auto& one : hub_faults)
    if (says(one.for_operator) || (response.status != 200 && says(one.for_client))) fault = one.for_operator;
  if (fault == hub_routes_missing) {
    const bool sdk = text_of(health["hivehub_protocol"]) == "sdk";
    const std::string used = sdk ? "sdk" : "paths", other = sdk ? "paths" : "sdk";
    return finding{hub_check, verdict::fault, "HiveHub lacks the routes of hub.protocol: " + used,
                   "set hub.protocol: " + other + " or correct hub.api_url; " + probe_remedy};
  }
  if (!fault.empty()) return finding{hub_check, verdict::fault, std::string(fault), probe_remedy};
  if (says(hub_keys_unsupported))
    return finding{hub_check, verdict::warning, "the node speaks sdk, so it accepts no HiveHub key", probe_remedy};
  if (health["hivehub_error"].is_string())
    return finding{hub_check, verdict::fault, printable(text_of(health["hivehub_error"])), probe_remedy};
  if (says(hub_silent) || error_code_of(response) == "HUB_UNAVAILABLE")
    return finding{hub_check, verdict::warning, std::string(hub_silent), "see the runbook 'HiveHub is unreachable'"};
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
  auto found = response ? judge_nodes_view(*response, health) : std::nullopt;
  const auto node = node_settings(config_file);
  if (!node && !config_file.empty()) {
    found = {hub_check, verdict::fault, node.error().message, "name the node's configuration file"};
  } else if (node && node->hub.enabled && !node->hub.service_api_key.empty()) {
    // The node may have another key, or have learned another protocol, so a good probe does not hide its fault.
    auto probed = judge_hub(node->hub, context.client.timeout_ms);
    if (probed.result == verdict::fault || !found || found->result != verdict::fault) found = std::move(probed);
  }
  if (found) out.push_back(std::move(*found));
}

}  // namespace waggle::ctl
