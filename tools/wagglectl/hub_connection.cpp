#include "tools/wagglectl/hub_connection.hpp"

#include "net/hub/hub_probe.hpp"
#include "net/hub/hub_wire.hpp"
#include "net/hub/sdk_wire.hpp"

namespace waggle::ctl {

outcome<http_client> connect_to_hub(const hub_settings& hub, int timeout_ms) {
  auto where = parse_endpoint(hub.api_url);
  if (!where) return command_failure(exit_code::usage, "hub.api_url: " + where.error().message);
  // The default port of an endpoint is a node's.
  if (!where->tls && hub.api_url.find(":" + where->port) == std::string::npos) where->port = "80";
  client_options options;
  options.outside_service = true;
  options.timeout_ms = timeout_ms;
  return http_client(*where, options);
}

outcome<http_response> send_to_hub(http_client& client, const hub_settings& hub, hub_protocol protocol,
                                   std::string_view method, std::string target, std::string body) {
  http_request request;
  request.method = method;
  request.target = std::move(target);
  request.body = std::move(body);
  request.headers = protocol == hub_protocol::sdk
                        ? hub_sdk::headers(hub.service_api_key)
                        : hub_headers(hub.service_api_key, hub.service_name, method == "POST");
  request.repeatable = method != "POST";
  auto response = client.send(request);
  if (response) return response;
  auto why = response.error();
  if (why.code == exit_code::unreachable) why.remedy = "check hub.api_url (HIVEHUB_API_URL)";
  return why;
}

outcome<probe_verdict> probe_hub(http_client& client, const hub_settings& hub) {
  auto probe = hub_probe::make(hub, hub.protocol);
  if (!probe) return command_failure(exit_code::usage, probe.error().message);
  while (const auto* asked = probe->next()) {
    const auto response = send_to_hub(client, hub, asked->protocol, asked->method, asked->target, asked->body);
    if (!response) return response.error();
    probe->take(response->status, response->body);
  }
  return probe->verdict();
}

command_failure failure_of_probe(const probe_verdict& verdict) {
  const auto answered = " (status " + std::to_string(verdict.status) + ")";
  if (verdict.is == probe_verdict::kind::unavailable)
    return {exit_code::failed, "HiveHub is unavailable" + answered, "try again later"};
  if (verdict.is == probe_verdict::kind::rejects_key)
    return {exit_code::auth, "HiveHub rejects the service key" + answered, "check hub.service_api_key"};
  return {exit_code::failed, "HiveHub answers in neither protocol" + answered, "check hub.api_url"};
}

}  // namespace waggle::ctl
