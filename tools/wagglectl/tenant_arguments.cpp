#include "tools/wagglectl/tenant_arguments.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <ostream>

#include "base/ids.hpp"
#include "base/uuid.hpp"

namespace waggle::ctl {
namespace {

struct tenant_argument {
  std::string_view command, option;
  bool only_warns = true;  ///< Scripts use these commands to prepare a tenant before its first request.
};

// The node itself refuses an unknown tenant in the other `tenant` commands.
constexpr auto tenant_arguments = std::to_array<tenant_argument>({
    {"accounts settle", "--tenant", false},
    {"audit tail", "--tenant"},
    {"backup", "--user"},
    {"backup drill", "--scratch-user"},
    {"collections delete-snapshot", "--tenant"},
    {"collections list", "--tenant"},
    {"collections snapshots", "--tenant"},
    {"cypher", "--tenant"},
    {"graph import", "--tenant"},
    {"graph stats", "--tenant"},
    {"keys create", "--tenant"},
    {"migrate plan", "--default-owner"},
    {"migrate plan", "--map"},
    {"move", "tenant"},
    {"shards", "--tenant"},
    {"tenant clone", "--to"},
    {"tenant ip-lists", "tenant"},
    {"tenant quota", "tenant"},
    {"tenant transfer", "--to"},
});

outcome<void> look_up_tenant(command_context& context, const std::string& tenant, bool only_warns) {
  if (tenant_id id; !parse_uuid(tenant, id.bytes)) return {};  // The command says what is wrong with it.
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

}  // namespace

outcome<void> check_tenant_arguments(const CLI::App& command, command_context& context, const std::string& path) {
  for (const auto& argument : tenant_arguments) {
    if (argument.command != path) continue;
    for (const auto& value : command.get_option(std::string(argument.option))->results()) {
      const auto tenant = value.substr(value.rfind('=') + 1);  // --map takes NAME=UUID.
      if (auto known = look_up_tenant(context, tenant, argument.only_warns); !known) return known;
    }
  }
  const auto prefix = path.empty() ? path : path + " ";
  for (const auto* child : command.get_subcommands([](const CLI::App* one) { return one->parsed(); }))
    if (auto known = check_tenant_arguments(*child, context, prefix + child->get_name()); !known) return known;
  return {};
}

}  // namespace waggle::ctl
