#include "tools/wagglectl/cluster_backups.hpp"

#include <CLI/CLI.hpp>
#include <chrono>
#include <filesystem>
#include <thread>

#include "base/text_out.hpp"
#include "base/uuid.hpp"
#include "tools/wagglectl/json_access.hpp"
#include "tools/wagglectl/json_fields.hpp"

namespace waggle::ctl {
namespace {
using std::chrono::steady_clock;

std::string progress_of(json_value job) {
  const auto progress = job["progress"];
  return std::to_string(number_of(progress["tenants_done"])) + " of " + std::to_string(number_of(progress["tenants_total"]));
}

std::string tenants_of(json_value backup) {
  const auto missing = number_of(backup["tenants_missing"]);
  return std::to_string(number_of(backup["tenant_count"])) + (missing > 0 ? ", " + std::to_string(missing) + " missing" : "");
}

json_value job_in(json_value jobs, const std::string& id) {
  if (jobs.is_array())
    for (const auto one : jobs.as_array())
      if (const json_value job(one); text_of(job["id"]) == id) return job;
  return {};
}

/// Asks until the job has ended. A node that does not answer may be followed by another one.
outcome<json_value> wait_for(command_context& context, node_api& api, const std::string& id) {
  constexpr std::chrono::seconds patience{60};
  for (auto heard = steady_clock::now();;) {
    const auto root = api.get("/cluster/backups");
    if (root) {
      heard = steady_clock::now();
      const auto job = job_in((*root)["jobs"], id);
      if (!job.present()) return command_failure(exit_code::not_found, "The cluster no longer has a record of this job");
      const bool ended = text_of(job["state"]) != "running";
      if (context.io.err_is_terminal) context.io.err << "\r\033[K" << (ended ? "" : progress_of(job) + " tenants") << std::flush;
      if (ended) return job;
    } else if (steady_clock::now() - heard > patience) {
      return root.error();
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
  }
}
}  // namespace

cluster_backup_commands::cluster_backup_commands(CLI::App& app) {
  auto* cluster = app.add_subcommand("cluster", "Back up and restore the whole cluster");
  cluster->require_subcommand(1)->fallthrough();
  auto* backup = cluster->add_subcommand("backup", "Manage cluster backups");
  backup->require_subcommand(1)->fallthrough();
  create_ = backup->add_subcommand("create", "Back up all tenants, keys and users");
  list_ = backup->add_subcommand("list", "List cluster backups and the results of recent jobs");
  show_ = backup->add_subcommand("show", "Describe a cluster backup");
  verify_ = backup->add_subcommand("verify", "Verify the checksums of a cluster backup");
  delete_ = backup->add_subcommand("delete", "Delete a cluster backup");
  cancel_ = backup->add_subcommand("cancel", "Cancel the running cluster backup job");
  restore_ = cluster->add_subcommand("restore", "Restore a cluster backup into an empty cluster, or resume an interrupted restore");
  for (auto* one : {show_, verify_, delete_, restore_}) one->add_option("id", id_, "Id of the backup: the name of its directory")->required();
  for (auto* one : {create_, verify_, restore_}) one->add_flag("--no-wait", no_wait_, "Return once the job has started");
  for (auto* one : {create_, list_, show_, verify_, delete_, cancel_, restore_}) one->fallthrough();
}

bool cluster_backup_commands::parsed() const {
  for (const auto* one : {create_, list_, show_, verify_, delete_, cancel_, restore_})
    if (one->parsed()) return true;
  return false;
}

std::string cluster_backup_commands::target(const char* act) const {
  // A path will do, too.
  std::filesystem::path path(id_);
  if (!path.has_filename()) path = path.parent_path();
  return "/cluster/backups/" + encode_segment(path.filename().string()) + act;
}

outcome<exit_code> cluster_backup_commands::run(command_context& context) const {
  if (create_->parsed()) return work(context, "/cluster/backups");
  if (list_->parsed()) return list(context);
  if (show_->parsed()) return show(context);
  if (verify_->parsed()) return work(context, target("/verify"));
  if (delete_->parsed()) return remove(context);
  if (restore_->parsed()) return work(context, target("/restore"));
  auto api = context.api();
  const auto root = api.post("/cluster/backups/cancel", "");
  if (!root) return root.error();
  context.io.out << (context.json() ? root->to_text() : shown((*root)["job"]["kind"]) + ": " + shown((*root)["job"]["state"])) << '\n';
  return exit_code::ok;
}

outcome<exit_code> cluster_backup_commands::work(command_context& context, const std::string& target) const {
  if (context.global.dry_run) {
    context.io.out << "would ask for " << target << '\n';
    return exit_code::ok;
  }
  auto api = context.api();
  http_request request;
  request.method = "POST";
  request.target = target;
  request.headers.emplace_back("X-Waggle-Request-Id", new_uuid_v4());
  const auto response = api.raw(request);
  if (!response) return response.error();
  if (response->status != 202) return failure_of(*response);
  json_parser parser;
  const auto answer = parser.parse(response->body);
  if (!answer) return command_failure(exit_code::failed, "The node's answer is not JSON");
  auto job = (*answer)["job"];
  const std::string id(text_of(job["id"]));
  if (!no_wait_) {
    const auto ended = wait_for(context, api, id);
    if (!ended) return ended.error();
    job = *ended;
  }
  const auto state = text_of(job["state"]);
  if (context.json())
    context.io.out << job.to_text() << '\n';
  else
    print_pairs(context.io.out, {{"backup", shown(job["backup_id"])}, {"work", shown(job["kind"])}, {"state", shown(job["state"])}, {"tenants", progress_of(job)},
                                 {"begun", shown(job["created_at"])}, {"ended", shown(job["ended_at"])}});
  if (state == "completed" && number_of(job["progress"]["tenants_missing"]) > 0) return name_missing(context, std::string(text_of(job["backup_id"])));
  if (state == "running" || state == "completed") return exit_code::ok;
  if (state == "cancelled") return command_failure(exit_code::failed, "The job was cancelled");
  return command_failure(exit_code::failed, shown(job["error"]["message"]));
}

/// A backup that has not everybody is no success, and neither is a restore of it.
outcome<exit_code> cluster_backup_commands::name_missing(command_context& context, const std::string& backup) const {
  auto api = context.api();
  const auto root = api.get("/cluster/backups/" + encode_segment(backup));
  if (!root) return root.error();
  std::string names;
  const auto tenants = (*root)["tenants"];
  if (tenants.is_array())
    for (const auto one : tenants.as_array())
      if (const json_value t(one); t["error"].is_string()) names += "\n  " + shown(t["error"]);
  return command_failure(exit_code::failed, "The backup is incomplete. These tenants could not be read and are omitted:" + names);
}

outcome<exit_code> cluster_backup_commands::list(command_context& context) const {
  auto api = context.api();
  const auto root = api.get("/cluster/backups");
  if (!root) return root.error();
  auto& out = context.io.out;
  if (context.json()) {
    out << root->to_text() << '\n';
    return exit_code::ok;
  }
  const auto backups = (*root)["backups"], jobs = (*root)["jobs"], silent = (*root)["silent_nodes"];
  if (!backups.is_array() || !jobs.is_array() || !silent.is_array()) return command_failure(exit_code::failed, "The node's answer has no list of backups");
  std::vector<std::vector<std::string>> rows;
  for (const auto one : backups.as_array()) {
    const json_value b(one);
    rows.push_back({shown(b["id"]), shown(b["created_at"]), tenants_of(b), std::to_string(number_of(b["vector_count"])),
                    format_bytes(number_of(b["size_bytes"])), shown(b["node_id"])});
  }
  print_table(out, {"ID", "CREATED", "TENANTS", "VECTORS", "SIZE", "NODE"}, rows);
  for (const auto one : jobs.as_array()) {
    const json_value job(one);
    out << "last " << shown(job["kind"]) << ": " << shown(job["state"]) << ", begun " << shown(job["created_at"]);
    if (job["error"].is_object()) out << ": " << shown(job["error"]["message"]);
    out << '\n';
  }
  for (const auto node : silent.as_array()) out << "node " << shown(json_value(node)) << " is unreachable; it may hold more backups\n";
  return exit_code::ok;
}

outcome<exit_code> cluster_backup_commands::show(command_context& context) const {
  auto api = context.api();
  const auto root = api.get(target());
  if (!root) return root.error();
  if (context.json()) {
    context.io.out << root->to_text() << '\n';
    return exit_code::ok;
  }
  const auto tenants = (*root)["tenants"];
  if (!tenants.is_array()) return command_failure(exit_code::failed, "The node's answer has no list of tenants");
  std::vector<std::vector<std::string>> rows;
  for (const auto one : tenants.as_array()) {
    const json_value t(one);
    if (t["error"].is_string()) {
      rows.push_back({shown(t["tenant_id"]), "missing", "-", "-"});
      continue;
    }
    rows.push_back({shown(t["tenant_id"]), std::to_string(t["collections"].size()), std::to_string(number_of(t["vector_count"])), format_bytes(number_of(t["size_bytes"]))});
  }
  print_table(context.io.out, {"TENANT", "COLLECTIONS", "VECTORS", "SIZE"}, rows);
  return exit_code::ok;
}

outcome<exit_code> cluster_backup_commands::remove(command_context& context) const {
  if (context.global.dry_run) {
    context.io.out << "would delete " << printable(id_) << '\n';
    return exit_code::ok;
  }
  if (auto agreed = confirm(context.io, "Delete the cluster's backup " + printable(id_), context.global.yes); !agreed) return agreed.error();
  auto api = context.api();
  const auto root = api.del(target());
  if (!root) return root.error();
  context.io.out << (context.json() ? root->to_text() : shown((*root)["message"])) << '\n';
  return exit_code::ok;
}

}  // namespace waggle::ctl
