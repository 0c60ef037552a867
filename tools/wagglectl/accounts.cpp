#include "tools/wagglectl/accounts.hpp"

#include <CLI/CLI.hpp>
#include <ostream>

#include "base/text_out.hpp"
#include "tools/wagglectl/json_fields.hpp"

namespace waggle::ctl {
namespace {

outcome<exit_code> list_unsettled_accounts(command_context& context) {
  auto api = context.api();
  const auto root = api.get("/auth/unsettled");
  if (!root) return root.error();
  if (context.json()) {
    context.io.out << root->to_text() << '\n';
    return exit_code::ok;
  }
  const auto accounts = (*root)["accounts"];
  if (!accounts.is_array()) return command_failure(exit_code::failed, "The node's response has no list of accounts");
  std::vector<std::vector<std::string>> rows;
  for (const auto item : accounts.as_array()) {
    const json_value account(item);
    const auto created = format_rfc3339(static_cast<std::int64_t>(1000 * number_of(account["created_at"])));
    rows.push_back({shown(account["kind"]), shown(account["id"]), shown(account["name"]), shown(account["state"]),
                    created, printable(account["permissions"].to_text())});
  }
  print_table(context.io.out, {"KIND", "ID", "NAME", "STATE", "CREATED", "PERMISSIONS"}, rows);
  return exit_code::ok;
}

}  // namespace

account_commands::account_commands(CLI::App& app) {
  auto* accounts = app.add_subcommand("accounts", "Settle local keys and users after a switch to multi-tenant mode");
  accounts->require_subcommand(1)->fallthrough();
  list_ = accounts->add_subcommand("list", "List the accounts that have neither a tenant nor an operator's grant");
  settle_ = accounts->add_subcommand("settle", "Bind an account to a tenant, make it an operator's, or remove it");
  settle_->add_option("kind", kind_, "key or user")->required()->check(CLI::IsMember({"key", "user"}));
  settle_->add_option("id", id_, "Id of the key, or name of the user")->required();
  auto* tenant = settle_->add_option("--tenant", tenant_, "Bind it to this tenant, permanently")->type_name("UUID");
  auto* grant = settle_->add_flag("--operator", operator_, "Let it act for every tenant")->excludes(tenant);
  settle_->add_flag("--remove", remove_, "Revoke the key, or delete the user")->excludes(tenant)->excludes(grant);
}

bool account_commands::parsed() const { return list_->parsed() || settle_->parsed(); }

outcome<exit_code> account_commands::run(command_context& context) const {
  return list_->parsed() ? list_unsettled_accounts(context) : settle(context);
}

outcome<exit_code> account_commands::settle(command_context& context) const {
  if (tenant_.empty() && !operator_ && !remove_)
    return command_failure(exit_code::usage, "'accounts settle' needs --tenant UUID, --operator or --remove");
  const auto account = kind_ + " '" + printable(id_) + "'";
  const auto state = remove_ ? "removed" : operator_ ? "an operator's" : "bound to tenant " + printable(tenant_);
  if (context.global.dry_run) {
    context.io.out << account << " would be " << state << '\n';
    return exit_code::ok;
  }
  if (remove_)
    if (auto agreed = confirm(context.io, "Remove " + account, context.global.yes); !agreed) return agreed.error();
  std::string body;
  json_writer w(body);
  w.begin_object().member("operator", operator_);
  if (!tenant_.empty()) w.member("tenant_id", tenant_);
  w.end_object();
  auto api = context.api();
  const auto target = "/auth/" + kind_ + "s/" + encode_segment(id_);
  const auto root = remove_ ? api.del(target) : api.put(target + "/owner", std::move(body));
  if (!root) {
    auto why = root.error();
    if (why.node_reason == "keys_issued_by_hub") why.remedy = "use --remove or --operator";
    return why;
  }
  context.io.out << (context.json() ? root->to_text() : account + " is " + state) << '\n';
  return exit_code::ok;
}

}  // namespace waggle::ctl
