#include "tools/wagglectl/upgrade.hpp"

#include <CLI/CLI.hpp>
#include <ostream>
#include <string>

#include "tools/wagglectl/json_fields.hpp"

namespace waggle::ctl {
namespace {

std::string older_nodes_of(json_value status) {
  std::string ids;
  if (const auto list = status["older_nodes"]; list.is_array())
    for (const auto id : list.as_array()) ids.append(ids.empty() ? "" : ", ").append(shown(json_value(id)));
  return ids;
}

std::string describe_upgrade(json_value status) {
  const bool held = status["held"].is_bool() && status["held"].as_bool();
  if (shown(status["state"]) == "finalized") return held ? "finalized; the next one is held" : "finalized";
  std::string text = "not finalized";
  if (status["rollback_to"].is_string()) text += "; it can be rolled back to " + shown(status["rollback_to"]);
  if (const auto older = older_nodes_of(status); !older.empty()) text += "; nodes still to upgrade: " + older;
  if (held) text += "; it is held";
  if (status["finalize_at"].is_string()) text += "; it finalizes by itself at " + shown(status["finalize_at"]);
  return text;
}

outcome<void> confirm_finalization(command_context& context, json_value status) {
  const bool held = status["held"].is_bool() && status["held"].as_bool();
  if (shown(status["state"]) == "finalized") return {};
  return confirm(context.io, std::string("Finalize the ") + (held ? "held " : "") + "upgrade and rule out a rollback",
                 context.global.yes);
}

}  // namespace

CLI::App* add_upgrade_commands(CLI::App& app) {
  auto* upgrade = app.add_subcommand("upgrade", "Finalize an upgrade, or keep a rollback possible");
  upgrade->require_subcommand(1)->fallthrough();
  upgrade->add_subcommand("status", "Show whether the upgrade is finalized, and when it will be");
  upgrade->add_subcommand("finalize", "Start writing this release's formats, which rules out a rollback");
  upgrade->add_subcommand("hold", "Turn automatic finalization off, for this upgrade or the next");
  upgrade->add_subcommand("release", "Turn automatic finalization on again, and restart its wait");
  return upgrade;
}

outcome<exit_code> run_upgrade(command_context& context, const CLI::App& command) {
  const auto given = command.get_subcommands([](const CLI::App* child) { return child->parsed(); });
  if (given.size() != 1) return command_failure(exit_code::usage, "'upgrade' takes exactly one command");
  const auto& action = given.front()->get_name();
  auto api = context.api();
  auto status = api.get("/cluster/upgrade");
  if (status && action == "finalize")
    if (auto agreed = confirm_finalization(context, *status); !agreed) return agreed.error();
  if (status && action != "status") status = api.post("/cluster/upgrade/" + action, "{}");
  if (!status) {
    auto why = status.error();
    if (why.code == exit_code::not_found) why.remedy = "name a node that is already upgraded with --endpoint";
    return why;
  }
  context.io.out << (context.json() ? status->to_text() : "The upgrade is " + describe_upgrade(*status)) << '\n';
  return exit_code::ok;
}

finding examine_upgrade(node_api& api) {
  const auto status = api.get("/cluster/upgrade");
  if (!status || !(*status)["state"].is_string())
    return {"upgrade", verdict::skipped, "needs an operator's credential and a node of 0.3.0 or later", ""};
  auto detail = describe_upgrade(*status);
  if (shown((*status)["state"]) != "finalized")
    return {"upgrade", verdict::warning, detail,
            "run `wagglectl upgrade finalize` once all nodes work well, or `wagglectl upgrade hold` for more time"};
  if (const auto older = older_nodes_of(*status); !older.empty())
    return {"upgrade", verdict::fault, "finalized, but these nodes run an earlier version: " + older,
            "install this release on them again"};
  return {"upgrade", verdict::ok, detail, ""};
}

}  // namespace waggle::ctl
