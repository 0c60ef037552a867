#include "tools/wagglectl/tenant_arguments.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <cstdint>
#include <ostream>
#include <vector>

#include "base/ids.hpp"
#include "base/uuid.hpp"
#include "tools/wagglectl/json_access.hpp"

namespace waggle::ctl {
namespace {

enum class if_unknown : std::uint8_t {
  warn,  ///< Scripts use these commands to prepare a tenant before its first request.
  refuse,
  ask_node,  ///< The node itself refuses it.
};

struct tenant_argument {
  std::string_view command, option;
  if_unknown rule = if_unknown::warn;
};

constexpr auto tenant_arguments = std::to_array<tenant_argument>({
    {"accounts settle", "--tenant", if_unknown::refuse},
    {"archive restore", "--tenant", if_unknown::ask_node},
    {"audit tail", "--tenant"},
    {"backup", "--user"},
    {"backup drill", "--scratch-user"},
    {"collections delete-snapshot", "--tenant"},
    {"collections list", "--tenant"},
    {"collections lost", "--tenant"},
    {"collections snapshots", "--tenant"},
    {"cypher", "--tenant"},
    {"graph import", "--tenant"},
    {"graph stats", "--tenant"},
    {"keys create", "--tenant"},
    {"migrate plan", "--default-owner"},
    {"migrate plan", "--map"},
    {"move", "tenant"},
    {"shards", "--tenant"},
    {"tenant cleanup", "tenant", if_unknown::ask_node},
    {"tenant clone", "tenant", if_unknown::ask_node},
    {"tenant clone", "--to"},
    {"tenant export", "tenant", if_unknown::ask_node},
    {"tenant hibernate", "tenant", if_unknown::ask_node},
    {"tenant ip-lists", "tenant"},
    {"tenant offload", "tenant", if_unknown::ask_node},
    {"tenant onload", "tenant", if_unknown::ask_node},
    {"tenant project", "tenant", if_unknown::ask_node},
    {"tenant quota", "tenant"},
    {"tenant reconcile", "tenant", if_unknown::ask_node},
    {"tenant rename", "tenant", if_unknown::ask_node},
    {"tenant resume", "tenant", if_unknown::ask_node},
    {"tenant show", "tenant", if_unknown::ask_node},
    {"tenant suspend", "tenant", if_unknown::ask_node},
    {"tenant tiers", "tenant", if_unknown::ask_node},
    {"tenant transfer", "tenant", if_unknown::ask_node},
    {"tenant transfer", "--to"},
    {"tenant wake", "tenant", if_unknown::ask_node},
    {"usage", "--tenant"},
});

/// These know nothing of tenants: their `--tenant` goes into a header of each request.
constexpr auto acting_commands = std::to_array<std::string_view>(
    {"collections create", "collections delete", "collections deleted", "collections fork", "collections purge",
     "collections reembed", "collections restore", "collections show", "import", "keys list", "keys revoke",
     "keys rotate", "mcp", "query", "upsert"});

CLI::App& command_at(CLI::App& app, std::string_view path) {
  const auto space = path.find(' ');
  auto& child = *app.get_subcommand(std::string(path.substr(0, space)));
  return space == std::string_view::npos ? child : command_at(child, path.substr(space + 1));
}

outcome<std::string> id_of_tenant_named(command_context& context, const std::string& name) {
  if (name.empty()) return command_failure(exit_code::usage, "A tenant's name or UUID is empty");
  auto api = context.api();
  const auto root = api.get("/cluster/tenants?name=" + encode_segment(name));
  if (!root) return root.error();
  std::vector<std::string> ids;
  if (const auto found = (*root)["tenants"]; found.is_array())
    for (const auto item : found.as_array())
      if (const json_value one(item); text_of(one["name"]) == name) ids.emplace_back(text_of(one["tenant_id"]));
  if (ids.size() == 1) return ids.front();
  if (ids.empty())
    return command_failure(exit_code::not_found, "No tenant is named '" + printable(name) + "' (TENANT_NOT_FOUND)",
                           "compare it with `wagglectl tenant list`; an erased tenant has only its UUID");
  return command_failure(exit_code::conflict, "Several tenants are named '" + printable(name) + "'",
                         "use a UUID from `wagglectl tenant list`, and rename one of them");
}

outcome<void> look_up_tenant(command_context& context, const std::string& tenant, bool only_warns) {
  constexpr int warning_timeout_ms = 3000;  // `shards` must respond while the tenant's group has no leader.
  auto options = context.client;
  if (only_warns) options.timeout_ms = std::min(options.timeout_ms, warning_timeout_ms);
  http_request request;
  request.target = "/hub/tenant/" + encode_segment(tenant) + "/exists";
  const auto response = http_client(context.where, options).send(request);
  if (!response) return {};  // The command reports an unreachable node, if it needs one.
  if (response->status == 401) return failure_of(*response);  // A second failure would count towards a block.
  if (error_code_of(*response) == "HUB_UNAVAILABLE" && !only_warns)
    return command_failure(
        exit_code::failed,
        "Tenant " + printable(tenant) + " is unknown to the node, and HiveHub does not respond (HUB_UNAVAILABLE)",
        "retry, or add --new-tenant if the UUID is right");
  json_parser parser;
  const auto root = parser.parse(response->body);
  if (!root || !(*root)["exists"].is_bool() || (*root)["exists"].as_bool()) return {};
  if (!only_warns)
    return command_failure(exit_code::not_found, "Tenant " + printable(tenant) + " is unknown (TENANT_NOT_FOUND)",
                           "compare the UUID with `wagglectl tenant list`, or add --new-tenant if it is right");
  context.io.err << "warning: tenant " << printable(tenant) << " is unknown so far; check the UUID unless it is new\n";
  return {};
}

/// Replaces the names among the option's values by UUIDs.
outcome<void> resolve_option(CLI::Option& option, command_context& context, if_unknown rule) {
  if (option.empty()) return {};
  auto values = option.results();
  for (auto& value : values) {
    const auto begin = option.check_name("--map") ? value.rfind('=') : std::string::npos;  // It takes NAME=TENANT.
    if (option.check_name("--map") && begin == std::string::npos) continue;  // The command says what is wrong.
    const auto tenant = value.substr(begin + 1);
    if (tenant_id id; !parse_uuid(tenant, id.bytes)) {
      const auto named = id_of_tenant_named(context, tenant);
      if (!named) return named.error();
      value.replace(begin + 1, std::string::npos, *named);
    } else if (rule != if_unknown::ask_node) {
      if (auto known = look_up_tenant(context, tenant, rule == if_unknown::warn); !known) return known;
    }
  }
  option.clear();
  option.add_result(values)->run_callback();
  return {};
}

}  // namespace

void add_tenant_arguments(CLI::App& app) {
  for (const auto path : acting_commands)
    command_at(app, path).add_option("--tenant", "Act for this tenant, as an operator")->type_name("TENANT");
  for (const auto& [path, name, rule] : tenant_arguments)
    command_at(app, path).get_option(std::string(name))->type_name(name == "--map" ? "NAME=TENANT" : "TENANT");
}

outcome<void> resolve_tenant_arguments(CLI::App& app, command_context& context, bool checks_uuids) {
  for (const auto& [path, name, rule] : tenant_arguments) {
    auto& option = *command_at(app, path).get_option(std::string(name));
    if (auto done = resolve_option(option, context, checks_uuids ? rule : if_unknown::ask_node); !done) return done;
  }
  for (const auto path : acting_commands) {
    auto& option = *command_at(app, path).get_option("--tenant");
    if (auto done = resolve_option(option, context, checks_uuids ? if_unknown::refuse : if_unknown::ask_node); !done)
      return done;
    if (!option.empty()) context.client.tenant = option.results().front();
  }
  return {};
}

}  // namespace waggle::ctl
