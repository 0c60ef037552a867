#include "tools/wagglectl/archive_commands.hpp"

#include <CLI/CLI.hpp>
#include <chrono>
#include <fstream>
#include <set>
#include <thread>

#include "base/text_out.hpp"
#include "tools/wagglectl/export_download.hpp"
#include "tools/wagglectl/json_access.hpp"
#include "tools/wagglectl/json_fields.hpp"

namespace waggle::ctl {
namespace {
constexpr const char* archive_route = "/cluster/archive";

bool is_restoring(json_value status) {
  const auto running = status["restore"]["running"];
  return running.is_bool() && running.as_bool();
}

std::string archive_age(json_value status) {
  const auto age = status["age_seconds"];
  return age.is_number() ? std::to_string(static_cast<std::uint64_t>(age.as_double())) + " s" : "-";
}

/// One line for each tenant or object that a restore has lost.
std::string losses_of(json_value restore) {
  std::string lines;
  if (restore["failed"].is_array())
    for (const auto item : restore["failed"].as_array())
      lines += "\n  tenant " + shown(json_value(item)["tenant_id"]) + ": " +
               printable(std::string(text_of(json_value(item)["error"])), 1000);
  if (restore["damaged_objects"].is_array())
    for (const auto item : restore["damaged_objects"].as_array())
      lines += "\n  " + shown(json_value(item)) + " is damaged, and some tenants' last changes may be missing";
  return lines;
}

void print_archive(command_context& context, json_value status) {
  if (context.json()) {
    context.io.out << status.to_text() << '\n';
    return;
  }
  std::vector<std::pair<std::string, std::string>> pairs{{"state", shown(status["state"])}};
  if (status["location"].is_string())
    pairs.insert(pairs.end(), {{"location", shown(status["location"])},
                               {"earliest", shown(status["earliest"])},
                               {"behind by", archive_age(status)}});
  if (status["problem"].is_string())
    pairs.emplace_back("problem", printable(std::string(text_of(status["problem"])), 1000));
  if (const auto restore = status["restore"]; restore.is_object()) {
    pairs.emplace_back("restored to", restore["at"].is_string() ? "the last uploads before " + shown(restore["at"])
                                                                : "the newest state");
    pairs.emplace_back(
        "restore", is_restoring(status) ? "running, " + shown(restore["tenants_left"]) + " tenants left" : "finished");
  }
  print_pairs(context.io.out, pairs);
}

/// A node that does not answer may be followed by another.
outcome<json_value> await_restore(command_context& context, node_api& api) {
  constexpr std::chrono::seconds patience{60};
  std::string told;
  for (auto heard = std::chrono::steady_clock::now();; std::this_thread::sleep_for(std::chrono::milliseconds(200))) {
    auto status = api.get(archive_route);
    if (!status && std::chrono::steady_clock::now() - heard > patience) return status.error();
    if (!status) continue;
    heard = std::chrono::steady_clock::now();
    if (!is_restoring(*status)) return status;
    const auto problem = text_of((*status)["problem"]);
    if (text_of((*status)["state"]) == "failing" && std::exchange(told, problem) != problem)
      context.io.err << "warning: " << printable(told, 1000) << "; the restore keeps trying\n";
  }
}
}  // namespace

archive_commands::archive_commands(CLI::App& app) {
  auto* archive = app.add_subcommand("archive", "Show the continuous archive, or restore a cluster from it");
  archive->require_subcommand(1)->fallthrough();
  status_ = archive->add_subcommand("status", "Show the state and age of the archive, and the progress of a restore");
  restore_ = archive->add_subcommand("restore", "Restore an empty cluster, and take the archive over");
  restore_->add_option("--at", at_, "Restore the data of this time, such as 2026-11-21T08:30:00Z")->type_name("TIME");
  restore_->add_option("--tenant", tenant_, "Try again with a tenant whose restore has failed")->type_name("UUID");
  restore_->add_flag("--no-wait", no_wait_, "Return once the restore has started");
  claim_ = archive->add_subcommand("claim", "Take the archive over for this cluster's data, without restoring it");
  audit_ = archive->add_subcommand("audit", "Download the audit logs of all nodes, also of lost and removed ones");
  audit_->add_option("--to", to_, "A new directory, which gets one for each log")->type_name("DIR")->required();
  audit_->add_option("--from", from_, "The first day, such as 2026-11-21")->type_name("DAY");
  for (auto* one : {status_, restore_, claim_, audit_}) one->fallthrough();
}

bool archive_commands::parsed() const {
  return status_->parsed() || restore_->parsed() || claim_->parsed() || audit_->parsed();
}

outcome<exit_code> archive_commands::run(command_context& context) const {
  if (restore_->parsed()) return restore(context);
  if (claim_->parsed()) return claim(context);
  if (audit_->parsed()) return save_audit(context);
  auto api = context.api();
  const auto status = api.get(archive_route);
  if (!status) return status.error();
  print_archive(context, *status);
  if (const auto losses = losses_of((*status)["restore"]); !losses.empty() && !context.json())
    context.io.out << "not restored:" << losses << '\n';
  return exit_code::ok;
}

outcome<exit_code> archive_commands::restore(command_context& context) const {
  std::string body;
  json_writer w(body);
  w.begin_object();
  if (restore_->count("--at") != 0) w.member("at", at_);
  if (restore_->count("--tenant") != 0) w.member("tenant_id", tenant_);
  w.end_object();
  auto api = context.api();
  auto status = api.post(std::string(archive_route) + "/restore", std::move(body));
  if (status && !no_wait_) status = await_restore(context, api);
  if (!status) return status.error();
  print_archive(context, *status);
  const auto restore = (*status)["restore"];
  const auto losses = losses_of(restore);
  if (losses.empty() || no_wait_) return exit_code::ok;
  return command_failure(exit_code::failed, "The restore is incomplete:" + losses,
                         restore["failed"].size() == 0
                             ? ""
                             : "run `wagglectl archive restore --tenant UUID --at TIME` for each of these tenants");
}

outcome<exit_code> archive_commands::claim(command_context& context) const {
  const auto* stake =
      "Make this cluster's data the newest state of the archive, and stop any other cluster that writes to it";
  if (auto agreed = confirm(context.io, stake, context.global.yes); !agreed) return agreed.error();
  auto api = context.api();
  const auto status = api.post(std::string(archive_route) + "/claim", "");
  if (!status) return status.error();
  print_archive(context, *status);
  return exit_code::ok;
}

outcome<exit_code> archive_commands::save_audit(command_context& context) const {
  if (const auto prepared = prepare_export_directory(to_); !prepared) return prepared.error();
  auto api = context.api();
  std::set<std::string> logs;
  std::size_t damaged = 0;
  for (auto after = from_;;) {
    const auto page = api.get(std::string(archive_route) + "/audit?after=" + encode_segment(after));
    if (!page) return page.error();
    after = text_of((*page)["next"]);
    if (after.empty()) break;
    for (const auto item : (*page)["pieces"].as_array()) {
      const json_value piece(item);
      const auto log = std::filesystem::path(to_) / encode_segment(text_of(piece["log"]));
      const auto file = log / ("audit-" + encode_segment(text_of(piece["day"])) + ".jsonl");
      const auto text = text_of(piece["text"]);
      std::uint64_t offset = 0;
      if (text.empty() || !piece["offset"].get_uint64(offset)) {
        ++damaged;
        continue;
      }
      // After a crash of the node, two pieces may overlap.
      std::error_code absent;
      const auto size = std::filesystem::file_size(file, absent);
      const auto known = absent || size < offset ? 0 : std::min<std::uint64_t>(size - offset, text.size());
      std::filesystem::create_directory(log, absent);
      if (!(std::ofstream(file, std::ios::binary | std::ios::app) << text.substr(known) << std::flush))
        return command_failure(exit_code::failed, printable(file.string()) + " cannot be written");
      logs.insert(log.string());
    }
  }
  if (context.json()) {
    std::string out;
    json_writer(out).begin_object().member("directories", std::vector(logs.begin(), logs.end())).end_object();
    context.io.out << out << '\n';
  } else {
    if (logs.empty()) context.io.err << "note: the archive has no audit log of these days yet\n";
    for (const auto& log : logs) context.io.out << printable(log, 4096) << '\n';
  }
  if (damaged == 0) return exit_code::ok;
  return command_failure(exit_code::failed, std::to_string(damaged) + " of the archive's objects are damaged",
                         "`wagglectl audit verify --dir DIR` shows the gaps");
}

finding judge_archive(json_value status, bool has_backups) {
  constexpr const char* name = "archive";
  const auto state = text_of(status["state"]);
  if (state.empty()) return {name, verdict::skipped, "only an operator may see it", "use an operator's credential"};
  if (status["restore"]["failed"].size() != 0)
    return {name, verdict::fault, "some tenants could not be restored", "`wagglectl archive status` names them"};
  if (state == "off")
    return {name, verdict::warning,
            has_backups ? "there is none: losing the disks loses all writes since the last cluster backup"
                        : "there is none: losing the disks loses all data, keys and users",
            "set archive.dir or archive.s3; see docs/operations/disaster-recovery.md"};
  if (state == "active")
    return {name, verdict::ok, shown(status["location"]) + ", behind by " + archive_age(status), ""};
  return {name, state == "waiting" ? verdict::warning : verdict::fault,
          printable(std::string(text_of(status["problem"])), 400), "see `wagglectl archive status` and the node's log"};
}

}  // namespace waggle::ctl
