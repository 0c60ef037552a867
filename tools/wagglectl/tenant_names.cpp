#include "tools/wagglectl/tenant_names.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <ostream>

#include "base/text_out.hpp"
#include "base/uuid.hpp"
#include "tools/wagglectl/json_fields.hpp"
#include "tools/wagglectl/number_options.hpp"

namespace waggle::ctl {

void add_limit_options(CLI::App& command, std::map<std::string, std::optional<std::uint64_t>>& limits) {
  for (const char* name :
       {"collection_count", "vector_count", "storage_bytes", "requests_per_month", "requests_per_minute",
        "requests_per_hour", "requests_per_day", "node_count", "relationship_count", "graph_storage_bytes"}) {
    std::string option = "--" + std::string(name);
    std::ranges::replace(option, '_', '-');
    std::string help = "Maximum " + std::string(name);
    std::ranges::replace(help, '_', ' ');
    const bool is_size = option.ends_with("-bytes");
    auto* added = command.add_option(option, limits[name], help + (is_size ? ", such as 100MiB" : ""));
    if (is_size) added->transform(as_bytes());
  }
}

tenant_name_commands::tenant_name_commands(CLI::App& tenant)
    : create_(tenant.add_subcommand("create", "Create a tenant with a name and limits")->fallthrough()),
      rename_(tenant.add_subcommand("rename", "Give a tenant a name, or another one")->fallthrough()) {
  create_->add_option("name", name_, "Unique name of the tenant")->required();
  create_->add_option("--id", id_, "Its ID, with which the command can be repeated (default: a random one)")
      ->type_name("UUID");
  add_limit_options(*create_, limits_);
  rename_->add_option("tenant", id_, "Name or UUID of the tenant")->required();
  rename_->add_option("name", name_, "New name")->required();
}

bool tenant_name_commands::parsed() const { return create_->parsed() || rename_->parsed(); }

http_request tenant_name_commands::request() const {
  http_request request;
  request.method = create_->parsed() ? "POST" : "PATCH";
  request.target = "/cluster/tenants" + (create_->parsed() ? "" : "/" + encode_segment(id_));
  request.headers.emplace_back("X-Waggle-Request-Id", new_uuid_v4());
  request.repeatable = true;
  json_writer w(request.body);
  w.begin_object().member("name", name_);
  if (create_->parsed()) {
    if (create_->count("--id") > 0) w.member("tenant_id", id_);
    w.key("limits").begin_object();
    for (const auto& [name, limit] : limits_)
      if (limit) w.member(name, *limit);
    w.end_object();
  }
  w.end_object();
  return request;
}

outcome<exit_code> tenant_name_commands::run(command_context& context) const {
  const auto wanted = request();
  if (context.global.dry_run) {
    context.io.out << "would send " << wanted.method << ' ' << wanted.target << ' ' << printable(wanted.body) << '\n';
    return exit_code::ok;
  }
  auto api = context.api();
  const auto root = api.call(wanted);
  if (!root) return root.error();
  if (context.json())
    context.io.out << root->to_text() << '\n';
  else
    print_pairs(context.io.out, {{"tenant", shown((*root)["tenant_id"])}, {"name", shown((*root)["name"])}});
  return exit_code::ok;
}

}  // namespace waggle::ctl
