// `wagglectl hub keys create|list|show|revoke`: keys of tenants, at HiveHub itself (contract hub.md §1, manage_keys). It is asked
// as the node asks it, with the node's configuration; the node is asked for nothing but to forget a key that was revoked.
#include <ostream>

#include "base/clock.hpp"
#include "base/text_out.hpp"
#include "base/uuid.hpp"
#include "net/hub/hub_access_keys.hpp"
#include "net/hub/hub_wire.hpp"
#include "net/hub/outbound_signature.hpp"
#include "net/hub/sdk_wire.hpp"
#include "tools/wagglectl/commands.hpp"
#include "tools/wagglectl/hub_connection.hpp"
#include "tools/wagglectl/json_access.hpp"
#include "tools/wagglectl/node_settings.hpp"

namespace waggle::ctl {
namespace {

struct hub_link {
  hub_settings hub;
  inbound_settings inbound;  ///< what proves to the node that HiveHub speaks
  std::string keys_path;
  http_client client;

  bool sdk() const { return hub.protocol == hub_protocol::sdk; }
};

outcome<hub_link> connect(const command_context& context, const std::string& config_file) {
  auto node = node_settings(config_file);
  if (!node) return node.error();
  auto& hub = node->hub;
  if (hub.service_api_key.empty())
    return command_failure(exit_code::usage, "HiveHub's service key is not configured",
                           "set HIVEHUB_SERVICE_API_KEY, HIVEHUB_SERVICE_API_KEY_FILE, or --config");
  if (hub.manage_keys_path.empty())
    return command_failure(exit_code::usage, "hub.paths.manage_keys is empty: managing keys is switched off");
  auto path = read_hub_path("manage_keys", hub.manage_keys_path, "POST", hub.service_name);
  if (!path) return command_failure(exit_code::usage, path.error().message);
  auto client = connect_to_hub(hub, context.client.timeout_ms);
  if (!client) return client.error();
  if (hub.protocol == hub_protocol::unknown) {
    const auto probed = probe_hub(*client, hub);
    if (!probed) return probed.error();
    if (probed->protocol == hub_protocol::unknown) return failure_of_probe(*probed);
    hub.protocol = probed->protocol;
  }
  if (hub.protocol == hub_protocol::sdk) *path = hub_sdk::access_keys_path;
  return hub_link{hub, node->inbound, std::move(*path), std::move(*client)};
}

command_failure refusal(const http_response& response) {
  std::string text;
  json_parser parser;
  if (const auto root = parser.parse(response.body)) text = text_of((*root)["error"]);
  text = "HiveHub refused (status " + std::to_string(response.status) + ")" + (text.empty() ? "" : ": " + printable(text));
  switch (response.status) {
    case 401: return {exit_code::auth, text, "check the service key (HIVEHUB_SERVICE_API_KEY)"};
    case 402:
    case 403: return {exit_code::auth, text};
    case 404: return {exit_code::not_found, text, is_hub_not_found(response.body) ? "" : "check hub.protocol and hub.api_url"};
    case 409: return {exit_code::conflict, text};
    default: return {exit_code::failed, text};
  }
}

/// The body of a 2xx answer.
outcome<std::string> ask(hub_link& link, const std::string& method, const std::string& below, std::string body = {}) {
  if (below == "/" || below == "/." || below == "/..") return command_failure(exit_code::usage, "'" + below.substr(1) + "' is not the id of a key");
  auto response = send_to_hub(link.client, link.hub, link.hub.protocol, method, link.keys_path + below, std::move(body));
  if (!response) return response.error();
  if (response->status < 200 || response->status > 299) return refusal(*response);
  return std::move(response->body);
}

command_failure not_understood(const failure& why) { return {exit_code::failed, why.message}; }

void write_key(json_writer& w, const hub_access_key& key) {
  w.begin_object().member("id", key.id).member("name", key.name).member("tenant_id", key.user);
  w.member("permissions", key.permissions);
  if (key.functions)
    w.member("allowed_functions", *key.functions);
  else
    w.key("allowed_functions").null();
  const auto text_or_null = [&w](std::string_view name, const std::string& text) {
    text.empty() ? w.key(name).null() : w.member(name, text);
  };
  text_or_null("status", key.status);
  text_or_null("created_at", key.created_at);
  text_or_null("expires_at", key.expires_at);
  if (!key.secret.empty()) w.member("key", key.secret);
  w.end_object();
}

std::string key_cell(const std::string& text) { return text.empty() ? "-" : printable(text); }

std::string key_cell(const std::vector<std::string>& list) {
  std::string out;
  for (const auto& text : list) out.append(out.empty() ? "" : ",").append(printable(text));
  return out.empty() ? "-" : out;
}

void print_key(const command_context& context, const hub_access_key& key) {
  if (context.json()) {
    std::string text;
    json_writer w(text);
    write_key(w, key);
    context.io.out << text << '\n';
    return;
  }
  std::vector<std::pair<std::string, std::string>> rows{{"id", key_cell(key.id)}, {"name", key_cell(key.name)},
                                                        {"tenant", key_cell(key.user)}, {"permissions", key_cell(key.permissions)}};
  rows.emplace_back("functions", key.functions ? key_cell(*key.functions) : "all");
  rows.emplace_back("status", key_cell(key.status));
  rows.emplace_back("expires", key_cell(key.expires_at));
  if (!key.secret.empty()) rows.emplace_back("key", printable(key.secret));
  print_pairs(context.io.out, rows);
}

/// The node's cache must not let the key in any more.
outcome<void> tell_node(const command_context& context, const hub_link& link, const std::string& id) {
  http_request request;
  request.method = "POST";
  request.target = "/hub/events";
  json_writer(request.body).begin_object().key("events").begin_array().begin_object().member("id", new_uuid_v7())
      .member("type", "key.revoked").member("key_id", id).member("at", format_rfc3339(system_clock().unix_ms()))
      .end_object().end_array().end_object();
  request.headers.emplace_back("x-hivehub-service", link.inbound.secrets.empty() ? "true" : link.inbound.secrets.front());
  if (const auto& secrets = link.inbound.signing_secrets; !secrets.empty())
    for (auto& header : outbound_signature(secrets.front(), request.method, request.target, request.body))
      request.headers.push_back(std::move(header));
  request.send_token = false;
  request.repeatable = true;  // the event counts once
  http_client node(context.where, context.client);
  const auto response = node.send(request);
  if (!response) return response.error();
  if (response->status != 200) return failure_of(*response);
  json_parser parser;
  const auto root = parser.parse(response->body);
  if (!root || (*root)["failed"].size() > 0) return command_failure(exit_code::failed, "The node did not accept the event");
  return {};
}

}  // namespace

outcome<exit_code> run_hub_keys_create(command_context& context, const hub_key_options& options) {
  auto link = connect(context, options.config_file);
  if (!link) return link.error();
  hub_access_key wanted;
  wanted.user = options.tenant;
  wanted.name = options.name;
  wanted.permissions = options.permissions;
  if (!options.functions.empty()) wanted.functions = options.functions;
  if (options.expires_in_seconds > 0)
    wanted.expires_at = format_rfc3339(system_clock().unix_ms() + 1000 * options.expires_in_seconds);
  const bool sdk = link->sdk();
  if (!sdk && wanted.user.empty()) return command_failure(exit_code::usage, "--tenant is required");
  auto body = sdk ? hub_sdk::generate_key_body(wanted, link->hub.service_name) : result<std::string>(create_key_request(wanted));
  if (!body) return command_failure(exit_code::usage, printable(body.error().message), "`wagglectl keys create` issues a tenant's key");
  const std::string below = sdk ? "/generate" : "";
  if (context.global.dry_run) {
    context.io.out << "would send POST " << link->keys_path << below << ' ' << *body << '\n';
    return exit_code::ok;
  }
  const auto answer = ask(*link, "POST", below, std::move(*body));
  if (!answer) return answer.error();
  const auto key = read_access_key(*answer);
  if (!key) return not_understood(key.error());
  if (key->secret.empty()) return command_failure(exit_code::failed, "HiveHub created key " + printable(key->id) + " but did not return its secret");
  print_key(context, *key);
  if (!context.json()) context.io.err << "keep the key: it is shown once\n";
  return exit_code::ok;
}

outcome<exit_code> run_hub_keys_list(command_context& context, const hub_key_options& options) {
  auto link = connect(context, options.config_file);
  if (!link) return link.error();
  if (link->sdk() && !options.tenant.empty())
    return command_failure(exit_code::usage, "With hub.protocol: sdk, HiveHub's keys have no tenant", "omit --tenant");
  const auto of_tenant = options.tenant.empty() ? "" : "?user_id=" + encode_segment(options.tenant);
  const auto answer = ask(*link, "GET", link->sdk() ? "?service=" + encode_segment(link->hub.service_name) : of_tenant);
  if (!answer) return answer.error();
  auto list = read_access_keys(*answer);
  if (!list) return not_understood(list.error());
  for (auto& key : *list) key.secret.clear();
  if (context.json()) {
    std::string text;
    json_writer w(text);
    w.begin_object().key("keys").begin_array();
    for (const auto& key : *list) write_key(w, key);
    w.end_array().end_object();
    context.io.out << text << '\n';
    return exit_code::ok;
  }
  std::vector<std::vector<std::string>> rows;
  for (const auto& key : *list)
    rows.push_back({key_cell(key.id), key_cell(key.name), key_cell(key.user), key_cell(key.permissions), key_cell(key.status), key_cell(key.expires_at)});
  print_table(context.io.out, {"ID", "NAME", "TENANT", "PERMISSIONS", "STATUS", "EXPIRES"}, rows);
  return exit_code::ok;
}

outcome<exit_code> run_hub_keys_show(command_context& context, const hub_key_options& options) {
  auto link = connect(context, options.config_file);
  if (!link) return link.error();
  const auto answer = ask(*link, "GET", "/" + encode_segment(options.id));
  if (!answer) return answer.error();
  auto key = read_access_key(*answer);
  if (!key) return not_understood(key.error());
  key->secret.clear();
  print_key(context, *key);
  return exit_code::ok;
}

outcome<exit_code> run_hub_keys_revoke(command_context& context, const hub_key_options& options) {
  auto link = connect(context, options.config_file);
  if (!link) return link.error();
  const auto stake = "key '" + printable(options.id) + "'";
  const bool sdk = link->sdk();  // the node then caches none of HiveHub's keys
  if (!sdk && link->inbound.secrets.empty() && link->inbound.signing_secrets.empty())
    return command_failure(exit_code::usage, "The node could not be told that the key is revoked: there is no inbound secret",
                           "set HIVEHUB_INBOUND_SERVICE_SECRET or HIVEHUB_SIGNING_SECRET as for the node");
  if (context.global.dry_run) {
    context.io.out << "would revoke " << stake << '\n';
    return exit_code::ok;
  }
  if (auto agreed = confirm(context.io, "Revoke " + stake, context.global.yes); !agreed) return agreed.error();
  if (!sdk && !context.where.tls && !context.where.loopback())
    context.io.err << "warning: the inbound secret goes to " << context.where.text() << " unencrypted; use https\n";
  const auto answer = ask(*link, "DELETE", "/" + encode_segment(options.id));
  if (!answer) return answer.error();
  const auto key = read_access_key(*answer);  // an empty answer says as much
  if (const auto revoked = hub_sdk::read_success(*answer); sdk && !(revoked && *revoked))
    return command_failure(exit_code::failed, "HiveHub did not confirm that it revoked " + stake);
  const auto told = sdk ? outcome<void>() : tell_node(context, *link, key ? key->id : options.id);
  if (!told)
    return command_failure(told.error().code,
                           "HiveHub has revoked " + stake + ", but the node does not know yet: " + told.error().message,
                           "repeat the command; until then the node may serve the key for hub.cache.api_key_ttl_seconds");
  if (context.json()) {
    std::string text;
    json_writer(text).begin_object().member("id", options.id).member("revoked", true).member("node", context.where.text()).end_object();
    context.io.out << text << '\n';
  } else {
    context.io.out << "revoked " << stake << '\n';
  }
  return exit_code::ok;
}

}  // namespace waggle::ctl
