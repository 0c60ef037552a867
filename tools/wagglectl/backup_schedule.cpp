#include "tools/wagglectl/backup_schedule.hpp"

#include <CLI/CLI.hpp>
#include <ostream>

#include "base/text_out.hpp"
#include "tools/wagglectl/duration_option.hpp"
#include "tools/wagglectl/json_access.hpp"

namespace waggle::ctl {
namespace {
std::string schedule_cell(json_value value) {
  if (value.is_string()) return printable(value.as_string());
  return value.missing() ? "-" : value.to_text();
}

void print_schedule(std::ostream& out, json_value root) {
  const auto s = root["schedule"];
  if (!s.is_object()) {
    out << schedule_cell(root["message"]) << '\n';
    return;
  }
  const auto last = s["last"];
  std::vector<std::pair<std::string, std::string>> pairs = {
      {"every hours", schedule_cell(s["every_hours"])}, {"daily at (UTC)", schedule_cell(s["daily_at"])}, {"format", schedule_cell(s["format"])}, {"mode", schedule_cell(s["mode"])},
      {"full every", schedule_cell(s["full_every"])}, {"keep", schedule_cell(s["keep"])}, {"collections", s["collections"].is_array() ? schedule_cell(s["collections"]) : "all"},
      {"next", schedule_cell(s["next_at"])}, {"last", schedule_cell(last["ended_at"])}};
  if (last["error"].is_object())
    pairs.emplace_back("failed", schedule_cell(last["error"]["message"]) + " (" + schedule_cell(last["error"]["code"]) + ")");
  else
    pairs.emplace_back("made", schedule_cell(last["backup_id"]));
  print_pairs(out, pairs);
}
}  // namespace

backup_schedule_command::backup_schedule_command(CLI::App& backup)
    : command_(backup.add_subcommand("schedule", "Show, change or remove the backup schedule")) {
  command_->fallthrough();
  auto* hours = command_->add_option("--every-hours", every_hours_, "Time between backups: hours, or a duration such as 7d")
                    ->transform(as_hours())->check(CLI::PositiveNumber);
  auto* at = command_->add_option("--daily-at", daily_at_, "Back up daily, within 30 minutes after this time (UTC)")->type_name("HH:MM")->excludes(hours);
  auto* off = command_->add_flag("--off", off_, "Remove the schedule and keep existing backups")->excludes(hours)->excludes(at);
  command_->add_option("--format", format_, "Backup format: native (default) is faster, json is readable by other programs")->check(CLI::IsMember({"json", "native"}))->excludes(off);
  command_->add_flag("--incremental", incremental_, "Back up only the changes since the previous backup")->excludes(off);
  command_->add_option("--full-every", full_every_, "With --incremental, make every Nth backup a full one (default 7)")->check(CLI::PositiveNumber)->excludes(off);
  command_->add_option("--keep", keep_, "Number of scheduled backups to keep (default: the node's retention limit)")->check(CLI::PositiveNumber)->excludes(off);
  command_->add_option("--collections", collections_, "Back up only these comma-separated collections")->delimiter(',')->excludes(off);
  command_->add_flag("--clear", clear_, "Reset the options that this command does not name, except the time")->excludes(off);
}

bool backup_schedule_command::parsed() const { return command_->parsed(); }

std::string backup_schedule_command::request(const std::string& user) const {
  std::string body;
  json_writer w(body);
  w.begin_object();
  if (!user.empty()) w.member("user_id", user);
  if (every_hours_ > 0) w.member("every_hours", every_hours_);
  if (!daily_at_.empty()) w.member("daily_at", daily_at_);
  const auto option = [&](std::string_view name, bool is_named, const auto& value) {
    if (is_named)
      w.member(name, value);
    else if (clear_)
      w.key(name).null();
  };
  option("format", !format_.empty(), format_);
  option("mode", incremental_, std::string_view("incremental"));
  option("full_every", full_every_ > 0, full_every_);
  option("keep", keep_ > 0, keep_);
  option("collections", !collections_.empty(), collections_);
  w.end_object();
  return body;
}

outcome<exit_code> backup_schedule_command::run(command_context& context, const std::string& user) const {
  auto api = context.api();
  const std::string path = "/hub/backups/schedule", target = path + (user.empty() ? "" : "?user_id=" + encode_segment(user));
  const bool sets = every_hours_ > 0 || !daily_at_.empty() || incremental_ || !format_.empty() || full_every_ > 0 || keep_ > 0 ||
                    !collections_.empty() || clear_;
  const auto root = off_ ? api.del(target) : sets ? api.put(path, request(user)) : api.get(target);
  if (!root) return root.error();
  if (context.json())
    context.io.out << root->to_text() << '\n';
  else
    print_schedule(context.io.out, *root);
  return exit_code::ok;
}

}  // namespace waggle::ctl
