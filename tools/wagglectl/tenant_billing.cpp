#include "tools/wagglectl/tenant_billing.hpp"

#include <CLI/CLI.hpp>
#include <ostream>

#include "base/text_out.hpp"
#include "tools/wagglectl/json_fields.hpp"

namespace waggle::ctl {

tenant_billing_commands::tenant_billing_commands(CLI::App& tenant)
    : project_(tenant.add_subcommand("project", "Show or set a tenant's HiveHub project")),
      reconcile_(tenant.add_subcommand("reconcile", "Overwrite a tenant's totals at HiveHub, even other databases'")) {
  for (auto* command : {project_, reconcile_})
    command->fallthrough()->add_option("tenant", tenant_, "Name or UUID of the tenant")->required();
  auto* set = project_->add_option("--set", project_id_, "Use this project")->type_name("UUID");
  project_->add_flag("--clear", clear_, "Remove it")->excludes(set);
  reconcile_->add_flag("--graph", graph_, "The graph's too");
}

bool tenant_billing_commands::parsed() const { return project_->parsed() || reconcile_->parsed(); }

http_request tenant_billing_commands::request() const {
  http_request request;
  request.target = "/hub/tenant/" + encode_segment(tenant_) + (project_->parsed() ? "/project" : "/reconcile");
  if (reconcile_->parsed()) {
    request.method = "POST";
    json_writer(request.body).begin_object().member("graph", graph_).end_object();
  } else if (clear_) {
    request.method = "PUT";
    request.body = R"({"project_id":null})";
  } else if (project_->count("--set") > 0) {
    request.method = "PUT";
    json_writer(request.body).begin_object().member("project_id", project_id_).end_object();
  }
  return request;
}

outcome<exit_code> tenant_billing_commands::run(command_context& context) const {
  const auto wanted = request();
  if (context.global.dry_run && !wanted.body.empty()) {
    context.io.out << "would send " << wanted.method << ' ' << wanted.target << ' ' << printable(wanted.body) << '\n';
    return exit_code::ok;
  }
  if (reconcile_->parsed()) {
    const auto stake = "Overwrite the totals of tenant " + printable(tenant_) + " at HiveHub, even other databases'";
    if (auto agreed = confirm(context.io, stake, context.global.yes); !agreed) return agreed.error();
  }
  auto api = context.api();
  const auto root = api.call(wanted);
  if (!root) return root.error();
  if (context.json())
    context.io.out << root->to_text() << '\n';
  else if (reconcile_->parsed())
    context.io.out << "tenant " << shown((*root)["tenant_id"]) << ": the next usage report overwrites its totals\n";
  else
    print_pairs(context.io.out, {{"tenant", shown((*root)["tenant_id"])},
                                 {"project", shown((*root)["project_id"])},
                                 {"observed project", shown((*root)["observed_project_id"])}});
  return exit_code::ok;
}

}  // namespace waggle::ctl
