#include "tools/wagglectl/tenant_copies.hpp"

#include <CLI/CLI.hpp>
#include <ostream>

#include "base/text_out.hpp"
#include "tools/wagglectl/export_download.hpp"
#include "tools/wagglectl/json_access.hpp"
#include "tools/wagglectl/json_fields.hpp"

namespace waggle::ctl {
namespace {
void print_outcome(std::ostream& out, json_value root) {
  std::vector<std::vector<std::string>> rows;
  if (const auto list = root["collections"]; list.is_array())
    for (const auto item : list.as_array()) {
      const json_value one(item);
      rows.push_back({shown(one["name"]), shown(one["status"]), shown(one["vectors"]), shown(one["error"])});
    }
  print_table(out, {"COLLECTION", "STATUS", "VECTORS", "WHY"}, rows);
  out << shown(root["message"]) << '\n';
}

/// The node goes on with what takes longer than a request may; the same request waits for it again.
outcome<json_value> ask_until_done(node_api& api, json_parser& parser, const std::string& target, const std::string& body) {
  while (true) {
    http_request request;
    request.method = "POST";
    request.target = target;
    request.body = body;
    const auto response = api.raw(request);
    if (!response) return response.error();
    if (response->status == 504) continue;
    if (response->status != 200) return failure_of(*response);
    const auto root = parser.parse(response->body);
    if (!root) return command_failure(exit_code::failed, "The node's answer is not JSON");
    return *root;
  }
}
}  // namespace

tenant_copy_commands::tenant_copy_commands(CLI::App& tenant) {
  clone_ = tenant.add_subcommand("clone", "Copy a tenant's collections to another tenant");
  transfer_ = tenant.add_subcommand("transfer", "Copy a tenant's collections to another tenant and delete the originals");
  export_ = tenant.add_subcommand("export", "Write a tenant's collections to files, on the node or here");
  for (auto* command : {clone_, transfer_, export_}) {
    command->fallthrough();
    command->add_option("tenant", from_, "Name or UUID of the tenant")->required();
    command->add_flag("--dry-run", dry_run_, "Preview the result for each collection and change nothing");
  }
  for (auto* command : {clone_, transfer_}) command->add_option("--to", to_, "Destination tenant")->required()->type_name("UUID");
  export_->add_option("--format", format_, "Export format: backup (restorable), jsonl (a line per point), npy or fvecs (separate vector files)")
      ->check(CLI::IsMember({"backup", "jsonl", "npy", "fvecs"}));
  export_->add_option("--name", name_, "Name of the export directory (default: a timestamp)");
  export_->add_option("--to", directory_, "Download the files to this new directory, and delete them on the node")->type_name("FILE");
  clone_->add_flag("--overwrite", overwrite_, "Replace the destination's collections of the same name");
}

bool tenant_copy_commands::parsed() const { return clone_->parsed() || transfer_->parsed() || export_->parsed(); }

std::string tenant_copy_commands::request(bool dry_run) const {
  std::string body;
  json_writer w(body);
  w.begin_object().member("migration_type", export_->parsed() ? "export" : clone_->parsed() ? "clone" : "transfer_ownership");
  if (!export_->parsed()) w.member("target_tenant_id", to_);
  if (!format_.empty()) w.member("format", format_);
  if (!name_.empty()) w.member("export_path", name_);
  if (overwrite_) w.member("overwrite", true);
  if (dry_run) w.member("dry_run", true);
  w.end_object();
  return body;
}

outcome<exit_code> tenant_copy_commands::run(command_context& context) const {
  const auto stake = "all collections of tenant " + printable(from_) + " to " + printable(to_);
  const bool dry_run = dry_run_ || context.global.dry_run;
  if (transfer_->parsed() && !dry_run)
    if (auto agreed = confirm(context.io, "Transfer " + stake, context.global.yes); !agreed) return agreed.error();
  if (overwrite_ && !dry_run)
    if (auto agreed = confirm(context.io, "Overwrite collections of tenant " + printable(to_), context.global.yes); !agreed) return agreed.error();
  const bool downloads = export_->count("--to") > 0 && !dry_run;
  if (downloads)
    if (auto prepared = prepare_export_directory(directory_); !prepared) return prepared.error();
  auto api = context.api();
  json_parser parser;
  const auto root = ask_until_done(api, parser, "/hub/tenant/" + encode_segment(from_) + "/migrate", request(dry_run));
  if (!root) return root.error();
  const bool has_files = (*root)["export_path"].present();
  if (downloads && has_files)
    if (auto saved = download_export(context, *root, directory_); !saved) return saved.error();
  if (context.json()) {
    context.io.out << root->to_text() << '\n';
  } else {
    print_outcome(context.io.out, *root);
    if (has_files)
      context.io.out << (downloads ? "in " + printable(directory_) : "on " + shown((*root)["node_id"]) + ": " + shown((*root)["export_path"])) << '\n';
  }
  const auto success = (*root)["success"];
  return success.is_bool() && success.as_bool() ? exit_code::ok : exit_code::failed;
}

}  // namespace waggle::ctl
