#include "tools/wagglectl/backups.hpp"

#include <CLI/CLI.hpp>
#include <fstream>
#include <optional>
#include <ostream>

#include "base/text_out.hpp"
#include "base/uuid.hpp"
#include "tools/wagglectl/backup_drill.hpp"
#include "tools/wagglectl/backup_transfer.hpp"
#include "tools/wagglectl/decrypt.hpp"
#include "tools/wagglectl/json_access.hpp"
#include "tools/wagglectl/json_fields.hpp"
#include "tools/wagglectl/private_file.hpp"

namespace waggle::ctl {
namespace {

std::string names_in(json_value list) {
  std::string out;
  if (list.is_array())
    for (const auto one : list.as_array()) out.append(out.empty() ? "" : ", ").append(shown(json_value(one)));
  return out.empty() ? "-" : out;
}

void print_backup(std::ostream& out, json_value b) {
  print_pairs(out, {{"id", shown(b["id"])}, {"name", shown(b["name"])}, {"created_at", shown(b["created_at"])}, {"status", shown(b["status"])},
                    {"collections", names_in(b["collections"])}, {"vectors", std::to_string(number_of(b["vector_count"]))},
                    {"size", format_bytes(number_of(b["size_bytes"]))}, {"format", shown(b["format"])}, {"kind", shown(b["kind"])},
                    {"base", shown(b["base_id"])}, {"checksum", shown(b["checksum"])}});
  if (const auto lost = b["lost_points"]; lost.present()) print_pairs(out, {std::pair<std::string, std::string>("lost points", printable(lost.to_text()))});
  if (const auto warnings = b["warnings"]; warnings.is_array())
    for (const auto one : warnings.as_array()) print_pairs(out, {std::pair<std::string, std::string>("warning", shown(json_value(one)))});
}

outcome<exit_code> tell_backup(command_context& context, const outcome<json_value>& root) {
  if (!root) return root.error();
  if (context.json())
    context.io.out << root->to_text() << '\n';
  else
    print_backup(context.io.out, (*root)["backup"]);
  return exit_code::ok;
}

void print_job(std::ostream& out, json_value job) {
  const auto progress = job["progress"];
  std::vector<std::pair<std::string, std::string>> pairs = {
      {"job", shown(job["id"])}, {"kind", shown(job["kind"])}, {"state", shown(job["state"])}, {"backup", shown(job["backup_id"])},
      {"collections", names_in(job["collections"])}, {"begun", shown(job["created_at"])}, {"ended", shown(job["ended_at"])},
      {"vectors", std::to_string(number_of(progress["points_done"])) + " of " + std::to_string(number_of(progress["points_total"]))}};
  if (job["error"].is_object()) pairs.emplace_back("error", shown(job["error"]["message"]));
  print_pairs(out, pairs);
}

exit_code tell_job(command_context& context, json_value job) {
  if (context.json())
    context.io.out << job.to_text() << '\n';
  else
    print_job(context.io.out, job);
  return exit_code::ok;
}

/// What the node answers to who waits for it: `name` is the member that has it.
std::string answer_of(json_value job, std::string_view name) {
  std::string out;
  json_writer(out).begin_object().member("success", text_of(job["state"]) == "completed").member_raw(name, job[name].to_text()).end_object();
  return out;
}

command_failure why_not(json_value job) {
  if (text_of(job["state"]) == "cancelled") return {exit_code::failed, "The job was cancelled"};
  return {exit_code::failed, shown(job["error"]["message"]) + " (" + shown(job["error"]["code"]) + ")"};
}

/// `members`: what the request says besides the user.
std::string request_for(const std::string& user, const std::string& members) {
  std::string named;
  if (!user.empty()) json_writer(named).begin_object().member("user_id", user).end_object();
  return named.empty() ? "{" + members + "}" : named.substr(0, named.size() - 1) + "," + members + "}";
}

std::string graph_verdict(json_value graph) {
  if (!graph.is_object()) return "The property graph was read, but not restored: the node is too old to verify it";
  if (graph["error"].present()) return "The property graph could not be restored: " + shown(graph["error"]);
  return "The property graph with " + std::to_string(number_of(graph["nodes"])) + " nodes and " + std::to_string(number_of(graph["relationships"])) +
         " relationships was restored and verified, then removed";
}

/// The backup that became of it.
outcome<exit_code> tell_made(command_context& context, const outcome<json_value>& job) {
  if (!job) return job.error();
  if (text_of((*job)["state"]) != "completed") return why_not(*job);
  if (context.json())
    context.io.out << answer_of(*job, "backup") << '\n';
  else
    print_backup(context.io.out, (*job)["backup"]);
  if (const auto lost = (*job)["backup"]["lost_points"]; !lost.missing())
    context.io.err << "warning: lost points were left out: " << printable(lost.to_text()) << '\n';
  if ((*job)["backup"]["lost_points"][":graph"].present())
    context.io.err << "warning: the whole graph was left out; repair its vectors as the runbook says, and make another backup\n";
  return exit_code::ok;
}
}  // namespace

backup_commands::backup_commands(CLI::App& app) {
  auto* all = app.add_subcommand("backup", "Back up and restore a tenant's collections");
  all->require_subcommand(1);
  all->fallthrough();
  all->add_option("--user", user_, "Tenant for which an operator acts; the login --user must precede `backup`")->type_name("UUID");
  const auto command = [all](const char* name, const char* what) {
    auto* c = all->add_subcommand(name, what);
    c->fallthrough();
    return c;
  };
  // In a path, this word names the schedule and not a backup.
  const auto names_backup = [](const std::string& id) { return std::string(id == "schedule" ? "is not a backup; use `backup schedule`" : ""); };
  const auto with_id = [this, names_backup](CLI::App* c) { c->add_option("id", id_, "UUID of the backup")->required()->check(names_backup); };
  const auto with_collections = [this](CLI::App* c) {
    c->add_option("--collections", collections_, "Include only these comma-separated collections")->delimiter(',');
  };
  create_ = command("create", "Create an online backup");
  create_->add_option("name", name_, "Name of the backup")->required();
  create_->add_option("--description", description_, "Description of the backup");
  with_collections(create_);
  create_->add_option("--format", format_, "Backup format: native (default) is faster, json is readable by other programs")->check(CLI::IsMember({"json", "native"}));
  create_->add_flag("--incremental", incremental_, "Back up only the changes since an earlier native backup");
  create_->add_flag("--skip-lost", skip_lost_, "Leave out the points whose vectors are damaged on disk");
  create_->add_option("--base", base_, "Base of the incremental backup (default: the newest native backup)")->type_name("UUID");
  list_ = command("list", "List backups, newest first");
  show_ = command("show", "Describe a backup");
  verify_ = command("verify", "Verify a backup's checksums");
  download_ = command("download", "Save a backup to a local file");
  for (auto* c : {show_, verify_, download_}) with_id(c);
  download_->add_option("file", file_, "File to write")->type_name("FILE")->required();
  upload_ = command("upload", "Upload a backup file");
  upload_->add_option("file", file_, "Backup file to upload")->type_name("FILE")->required();
  upload_->add_option("--name", name_, "Name of the uploaded backup");
  restore_ = command("restore", "Restore collections from a backup or to a point in time");
  auto* saved = restore_->add_option("id", id_, "UUID of the backup");
  auto* time = restore_->add_option("--at", at_, "Restore to this point in time, such as 2026-11-21T08:30:00Z")->type_name("TIME");
  auto* position = restore_->add_option("--lsn", lsn_, "Restore to this log sequence number; see `backup restore-points`");
  for (auto* one : {time, position}) one->excludes(saved);
  time->excludes(position);
  restore_->add_flag("--from-archive")->description("Take the tenant's state at that time from the archive (operators only)")->needs(time);
  restore_->add_option("--suffix", suffix_, "Append this suffix, such as _old, to collection names not given in --rename");
  restore_->add_option("--graph-as", graph_as_, "Restore the property graph beside the original, as a copy in this collection")->type_name("NAME");
  with_collections(restore_);
  restore_->add_flag("--overwrite", overwrite_, "Replace existing collections; each serves requests until its replacement is complete");
  restore_->add_option("--rename", renames_, "Restore under new names, given as comma-separated OLD=NEW pairs")->delimiter(',');
  consolidate_ = command("consolidate", "Merge an incremental backup and its bases into a full backup");
  schedule_.emplace(*all);
  points_ = command("restore-points", "Show the range available for point-in-time recovery");
  drill_ = command("drill", "Test a backup: restore it under temporary names, compare, and clean up");
  drill_->add_option("--scratch-user", scratch_user_, "Restore into this tenant and use its quota (operators only)")->type_name("UUID");
  remove_ = command("delete", "Delete a backup");
  for (auto* c : {consolidate_, drill_, remove_}) with_id(c);
  for (auto* c : {create_, restore_, consolidate_}) c->add_flag("--no-wait", no_wait_, "Return once the job has started; `backup job` shows its progress");
  jobs_ = command("jobs", "List running and recent backup and restore jobs");
  job_ = command("job", "Show or cancel a backup or restore job");
  job_->add_option("id", id_, "UUID of the job")->required();
  job_->add_flag("--cancel", cancel_, "Cancel the job and discard its partial results");
}

bool backup_commands::parsed() const {
  for (const auto* c : {create_, list_, show_, verify_, download_, upload_, restore_, points_, consolidate_, drill_, remove_, jobs_, job_})
    if (c->parsed()) return true;
  return schedule_->parsed();
}

outcome<exit_code> backup_commands::run(command_context& context) const {
  if (create_->parsed()) return create(context);
  if (list_->parsed()) return list(context);
  if (show_->parsed()) return show(context);
  if (verify_->parsed()) return verify(context);
  if (download_->parsed()) return download(context);
  if (upload_->parsed()) return upload(context);
  if (restore_->parsed()) return restore(context);
  if (consolidate_->parsed()) return consolidate(context);
  if (schedule_->parsed()) return schedule_->run(context, user_);
  if (points_->parsed()) return restore_points(context);
  if (jobs_->parsed()) return jobs(context);
  if (job_->parsed()) return job(context);
  return drill_->parsed() ? drill(context) : remove(context);
}

std::string backup_commands::target(const std::string& rest) const { return backups_target(user_, rest); }

outcome<exit_code> backup_commands::create(command_context& context) const {
  std::string body;
  json_writer w(body);
  w.begin_object().member("name", name_);
  if (!description_.empty()) w.member("description", description_);
  if (!collections_.empty()) w.member("collections", collections_);
  w.member("format", format_.empty() ? "native" : format_);
  if (incremental_ || !base_.empty()) w.member("mode", "incremental");
  if (skip_lost_) w.member("skip_lost", true);
  if (!base_.empty()) w.member("base_id", base_);
  w.end_object();
  backup_work work(context, user_);
  auto job = work.begin("/hub/backups", request_for(user_, body.substr(1, body.size() - 2)));
  if (job && !no_wait_) job = work.wait();
  if (!job) return job.error();
  return no_wait_ ? tell_job(context, *job) : tell_made(context, job);
}

outcome<exit_code> backup_commands::list(command_context& context) const {
  auto api = context.api();
  const auto root = api.get(target(""));
  if (!root) return root.error();
  if (context.json()) {
    context.io.out << root->to_text() << '\n';
    return exit_code::ok;
  }
  std::vector<std::vector<std::string>> rows;
  const auto all = (*root)["backups"];
  if (all.is_array())
    for (const auto one : all.as_array()) {
      const json_value b(one);
      rows.push_back({shown(b["id"]), shown(b["created_at"]), shown(b["status"]) + (b["lost_points"].present() ? ",partial" : ""), std::to_string(number_of(b["vector_count"])),
                      format_bytes(number_of(b["size_bytes"])), shown(b["name"])});
    }
  print_table(context.io.out, {"ID", "CREATED", "STATUS", "VECTORS", "SIZE", "NAME"}, rows);
  return exit_code::ok;
}

outcome<exit_code> backup_commands::show(command_context& context) const {
  auto api = context.api();
  return tell_backup(context, api.get(target("/" + encode_segment(id_))));
}

outcome<exit_code> backup_commands::verify(command_context& context) const {
  auto api = context.api();
  const auto root = api.post(target("/" + encode_segment(id_) + "/verify"), "{}");
  if (!root) return root.error();
  const bool whole = (*root)["verified"].is_bool() && (*root)["verified"].as_bool();
  context.io.out << (context.json() ? root->to_text() : whole ? "The backup is intact" : "The backup is damaged") << '\n';
  return whole ? exit_code::ok : exit_code::failed;
}

outcome<exit_code> backup_commands::download(command_context& context) const {
  auto api = context.api();
  if (const auto root = api.get(target("/" + encode_segment(id_))); !root) return root.error();
  const auto size = save_private_file(context, file_, [&](std::ostream& out) { return download_backup(context, user_, id_, out); });
  if (!size) return size.error();
  context.io.out << file_ << ": " << format_bytes(*size) << '\n';
  return exit_code::ok;
}

outcome<exit_code> backup_commands::upload(command_context& context) const {
  const auto decrypted = open_encrypted_backup(file_);
  if (!decrypted) return decrypted.error();
  std::ifstream stored(file_, std::ios::binary);
  std::istream in(*decrypted ? decrypted->get() : stored.rdbuf());
  backup_work work(context, user_);
  return tell_made(context, upload_backup(work, user_, in, name_));
}

outcome<exit_code> backup_commands::restore(command_context& context) const {
  std::string body;
  json_writer w(body);
  if (id_.empty() && at_.empty() && restore_->count("--lsn") == 0) return command_failure(exit_code::usage, "restore takes a backup's id, --at or --lsn");
  w.begin_object().member("overwrite", overwrite_);
  if (!id_.empty()) w.member("backup_id", id_);
  if (!at_.empty()) w.member("at", at_);
  if (restore_->count("--from-archive") > 0) w.member("from_archive", true);
  if (restore_->count("--lsn") > 0) w.member("lsn", lsn_);
  if (restore_->count("--graph-as") > 0) w.member("graph_as", graph_as_);
  if (!suffix_.empty()) w.member("target_suffix", suffix_);
  if (!collections_.empty()) w.member("collections", collections_);
  w.key("rename").begin_object();
  for (const auto& one : renames_) {
    const auto sign = one.find('=');
    if (sign == std::string::npos) return command_failure(exit_code::usage, "--rename takes OLD=NEW");
    w.member(one.substr(0, sign), one.substr(sign + 1));
  }
  w.end_object().end_object();
  if (auto agreed = confirm(context.io, "Overwrite existing collections and lose their later writes", context.global.yes || !overwrite_); !agreed) return agreed.error();
  backup_work work(context, user_);
  auto job = work.begin("/hub/backups/restore", request_for(user_, body.substr(1, body.size() - 2)));
  if (job && !no_wait_) job = work.wait();
  if (!job) return job.error();
  if (no_wait_) return tell_job(context, *job);
  const auto report = (*job)["restore_result"];
  if (!report.is_object()) return why_not(*job);
  if (context.json())
    context.io.out << answer_of(*job, "restore_result") << '\n';
  else
    print_pairs(context.io.out, {{"restored", names_in(report["collections_restored"])}, {"skipped", names_in(report["collections_skipped"])},
                                 {"vectors", std::to_string(number_of(report["vectors_restored"]))}, {"errors", names_in(report["errors"])}});
  if (!context.json() && report["snapshots_kept"].present()) context.io.out << number_of(report["snapshots_kept"]) << " snapshots were kept\n";
  if (!context.json() && report["graph"].present()) context.io.out << graph_verdict(report["graph"]) << '\n';
  if (!context.json() && report["collections_skipped"].size() > 0 && !(overwrite_ && suffix_.empty()))
    context.io.err << "What exists is skipped, unless you pass --overwrite. With --suffix, the property graph (:graph) is kept only if you pass --graph-as\n";
  const bool skipped_all = report["collections_restored"].size() == 0 && report["collections_skipped"].size() > 0;
  if (skipped_all) context.io.err << "error: Nothing was restored\n";
  return text_of((*job)["state"]) == "completed" && !skipped_all ? exit_code::ok : exit_code::failed;
}

outcome<exit_code> backup_commands::consolidate(command_context& context) const {
  backup_work work(context, user_);
  auto job = work.begin(target("/" + encode_segment(id_) + "/consolidate"), "");
  // One that is full already has nothing to wait for.
  if (job && !no_wait_ && text_of((*job)["state"]) == "running") job = work.wait();
  if (!job) return job.error();
  return no_wait_ ? tell_job(context, *job) : tell_made(context, job);
}

outcome<exit_code> backup_commands::restore_points(command_context& context) const {
  auto api = context.api();
  const auto root = api.get(user_.empty() ? "/hub/restore-points" : "/hub/restore-points?user_id=" + encode_segment(user_));
  if (!root) return root.error();
  if (context.json()) {
    context.io.out << root->to_text() << '\n';
    return exit_code::ok;
  }
  if (!(*root)["earliest"].is_object()) {
    context.io.out << "No restore points: backup.pitr.enabled is off, or none has been recorded yet\n";
    return exit_code::ok;
  }
  std::vector<std::vector<std::string>> rows;
  const auto add = [&rows](json_value mark, std::string_view what) {
    rows.push_back({shown(mark["at"]), std::to_string(number_of(mark["lsn"])), std::string(what)});
  };
  add((*root)["earliest"], "earliest");
  for (const auto one : (*root)["marks"].as_array()) add(json_value(one), "");
  add((*root)["latest"], "latest");
  print_table(context.io.out, {"TIME", "LSN", ""}, rows);
  context.io.out << (*root)["window_hours"].to_text() << " hours of history are kept, using " << format_bytes(number_of((*root)["bytes"])) << '\n';
  return exit_code::ok;
}

outcome<exit_code> backup_commands::drill(command_context& context) const {
  if (scratch_user_.empty()) return drill(context, user_, id_);
  auto api = context.api();
  const auto there = api.get(backups_target(scratch_user_, ""));
  if (!there) return there.error();
  if ((*there)["backups"].size() > 0)
    return command_failure(exit_code::conflict, "The scratch tenant has backups, which the drill's backups could displace", "name a tenant that has no backups");
  std::vector<std::string> copies;
  const auto copied = copy_backup(context, user_, id_, scratch_user_, copies);
  const auto done = copied ? drill(context, scratch_user_, copies.back()) : copied.error();
  for (; !copies.empty(); copies.pop_back())
    if (const auto gone = api.del(backups_target(scratch_user_, "/" + copies.back())); !gone && done) return gone.error();
  return done;
}

outcome<exit_code> backup_commands::drill(command_context& context, const std::string& into, const std::string& backup) const {
  auto api = context.api();
  const auto root = api.get(target("/" + encode_segment(id_)));
  if (!root) return root.error();
  std::vector<std::string> saved, fresh;
  const auto run = new_uuid_v4().substr(0, 8);  // what an interrupted drill left is not in the way
  const auto vectors = number_of((*root)["backup"]["vector_count"]);
  std::string body;
  json_writer w(body);
  w.begin_object().member("backup_id", backup).key("rename").begin_object();
  bool has_graph = false;
  for (const auto one : (*root)["backup"]["collections"].as_array()) {
    if (text_of(json_value(one)) == ":graph") {
      has_graph = true;
      continue;
    }
    const auto name = "drill-" + run + "-" + std::to_string(fresh.size());
    saved.emplace_back(text_of(json_value(one)));
    w.member(saved.back(), name);
    fresh.push_back(name);
  }
  w.end_object();
  // With a suffix, the node stages the property graph, loads it and drops it.
  if (has_graph) w.member("target_suffix", "-drill");
  w.end_object();
  backup_work work(context, into);
  auto done = work.begin("/hub/backups/restore", request_for(into, body.substr(1, body.size() - 2)));
  if (done) done = work.wait();
  if (!done) return done.error();
  const auto report = (*done)["restore_result"];
  if (!report.is_object()) return why_not(*done);
  const auto restored = number_of(report["vectors_restored"]);
  // A backup's count includes the points of the graph.
  const bool good = report["errors"].size() == 0 && report["collections_restored"].size() == fresh.size() && (has_graph || restored == vectors);
  std::optional<command_failure> wrong;
  if (!good) wrong = command_failure(exit_code::failed, "The backup was not restored completely: " + names_in(report["errors"]));
  const auto graph = graph_verdict(report["graph"]);
  if (good && report["graph"]["error"].present()) wrong = command_failure(exit_code::failed, graph);
  std::vector<std::string> made;
  for (const auto one : report["collections_restored"].as_array()) made.emplace_back(text_of(json_value(one)));
  search_comparison sum;
  for (std::size_t i = 0; i < saved.size() && !wrong; ++i) {
    const auto found = compare_searches(context, {user_, saved[i]}, {into, fresh[i]});
    if (!found)
      wrong = found.error();
    else if (!found->differs.empty())
      wrong = command_failure(exit_code::failed, "The neighbours of '" + printable(found->differs) + "' in " + printable(saved[i]) + " differ between the original and the restored collection");
    else
      sum.same += found->same, sum.changed += found->changed;
  }
  // What was made for the drill goes, however it ended.
  for (const auto& name : made) {
    const auto gone = api.del("/collections/" + encode_segment(name) + "?purge=true" + (into.empty() ? "" : "&user_id=" + encode_segment(into)));
    if (!gone && gone.error().code != exit_code::not_found) return gone.error();
  }
  if (wrong) return *wrong;
  context.io.out << fresh.size() << " collections with " << restored << " vectors were restored and verified, then removed\n";
  if (has_graph) context.io.out << graph << '\n';
  context.io.out << sum.same << " sample searches gave the same results as the original";
  if (sum.changed > 0) context.io.out << ", " << sum.changed << " differed because the collections have changed since the backup";
  context.io.out << '\n';
  return exit_code::ok;
}

outcome<exit_code> backup_commands::jobs(command_context& context) const {
  auto api = context.api();
  const auto root = api.get(user_.empty() ? "/hub/jobs" : "/hub/jobs?user_id=" + encode_segment(user_));
  if (!root) return root.error();
  if (context.json()) {
    context.io.out << root->to_text() << '\n';
    return exit_code::ok;
  }
  std::vector<std::vector<std::string>> rows;
  if (const auto all = (*root)["jobs"]; all.is_array())
    for (const auto one : all.as_array()) {
      const json_value job(one);
      const auto progress = job["progress"];
      rows.push_back({shown(job["id"]), shown(job["created_at"]), shown(job["kind"]), shown(job["state"]),
                      std::to_string(number_of(progress["points_done"])) + "/" + std::to_string(number_of(progress["points_total"])),
                      names_in(job["collections"])});
    }
  print_table(context.io.out, {"ID", "BEGUN", "KIND", "STATE", "VECTORS", "COLLECTIONS"}, rows);
  return exit_code::ok;
}

outcome<exit_code> backup_commands::job(command_context& context) const {
  auto api = context.api();
  const auto target = "/hub/jobs/" + encode_segment(id_) + (user_.empty() ? "" : "?user_id=" + encode_segment(user_));
  const auto root = cancel_ ? api.del(target) : api.get(target);
  if (!root) return root.error();
  tell_job(context, (*root)["job"]);
  // It may have come to its end before.
  const bool done = !cancel_ || text_of((*root)["job"]["state"]) == "cancelled";
  return done ? exit_code::ok : exit_code::failed;
}

outcome<exit_code> backup_commands::remove(command_context& context) const {
  if (auto agreed = confirm(context.io, "Delete backup " + id_, context.global.yes); !agreed) return agreed.error();
  auto api = context.api();
  const auto root = api.del(target("/" + encode_segment(id_)));
  if (!root) return root.error();
  context.io.out << (context.json() ? root->to_text() : shown((*root)["message"])) << '\n';
  return exit_code::ok;
}

}  // namespace waggle::ctl
