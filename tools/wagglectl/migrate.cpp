#include "tools/wagglectl/migrate.hpp"

#include <chrono>
#include <ostream>
#include <thread>

#include "base/text_out.hpp"
#include "tools/wagglectl/json_access.hpp"
#include "tools/wagglectl/json_fields.hpp"

namespace waggle::ctl {
namespace {
constexpr std::chrono::milliseconds between_looks{500};

std::uint64_t number(json_value value) {
  std::uint64_t n = 0;
  return value.get_uint64(n) ? n : 0;
}

bool has_stopped(json_value plan) { return plan["stopped"].is_bool() && plan["stopped"].as_bool(); }

void print_moves(std::ostream& out, json_value moves) {
  std::vector<std::vector<std::string>> rows;
  if (moves.is_array())
    for (const auto item : moves.as_array()) {
      const json_value m(item);
      rows.push_back({shown(m["original_name"]), shown(m["owner_id"]), shown(m["status"]), shown(m["vector_count"]), shown(m["error"])});
    }
  print_table(out, {"COLLECTION", "OWNER", "STATUS", "VECTORS", "WHY"}, rows);
}

void print_plan(command_context& context, json_value plan) {
  auto& out = context.io.out;
  if (context.json()) {
    out << plan.to_text() << '\n';
    return;
  }
  print_moves(out, plan["collections"]);
  if (plan["dry_run"].is_bool() && plan["dry_run"].as_bool())
    out << "dry run: the plan was not saved\n";
  else
    out << "plan " << shown(plan["id"]) << ": " << shown(plan["phase"]) << (has_stopped(plan) ? ", stopped\n" : "\n");
}

std::string plan_body(const std::string& plan) {
  std::string body;
  json_writer(body).begin_object().member("plan_id", plan).end_object();
  return body;
}

}  // namespace

outcome<exit_code> run_migrate_scan(command_context& context) {
  auto api = context.api();
  const auto root = api.get("/hub/migration");
  if (!root) return root.error();
  if (context.json()) {
    context.io.out << root->to_text() << '\n';
    return exit_code::ok;
  }
  std::vector<std::vector<std::string>> rows;
  if (const auto list = (*root)["collections"]; list.is_array())
    for (const auto item : list.as_array()) {
      const json_value c(item);
      rows.push_back({shown(c["name"]), shown(c["dimension"]), shown(c["shard_count"]), shown(c["vector_count"]),
                      format_bytes(number(c["storage_bytes"])), shown(c["snapshots"])});
    }
  print_table(context.io.out, {"COLLECTION", "DIMENSION", "SHARDS", "VECTORS", "STORAGE", "SNAPSHOTS"}, rows);
  if (const auto plan = (*root)["plan_id"]; plan.is_string())
    context.io.out << "plan " << shown(plan) << ": " << shown((*root)["phase"]) << '\n';
  return exit_code::ok;
}

outcome<exit_code> run_migrate_plan(command_context& context, const migrate_options& options) {
  std::string body;
  json_writer w(body);
  w.begin_object().member("default_owner", options.default_owner).member("dry_run", context.global.dry_run).key("map").begin_object();
  for (const auto& pair : options.owners) {
    // A name may have '=' in it, a UUID has not.
    const auto at = pair.rfind('=');
    if (at == std::string::npos) return command_failure(exit_code::usage, "--map takes name=UUID, not '" + printable(pair) + "'");
    w.member(pair.substr(0, at), pair.substr(at + 1));
  }
  w.end_object().end_object();
  auto api = context.api();
  const auto root = api.post("/hub/migration/plan", std::move(body));
  if (!root) return root.error();
  print_plan(context, *root);
  return exit_code::ok;
}

outcome<exit_code> run_migrate_status(command_context& context, const std::string& plan) {
  auto api = context.api();
  const auto root = api.get("/hub/migration/" + encode_segment(plan));
  if (!root) return root.error();
  print_plan(context, *root);
  return exit_code::ok;
}

outcome<exit_code> run_migrate_act(command_context& context, const std::string& plan, const std::string& what) {
  if (context.global.dry_run) {
    context.io.out << "would " << what << " plan " << printable(plan) << '\n';
    return exit_code::ok;
  }
  const auto question = what == "finish" ? "Delete the original collections that plan " + printable(plan) + " copied to tenants"
                                         : "Delete the copies that plan " + printable(plan) + " made, and what was written to them";
  if (auto agreed = confirm(context.io, question, context.global.yes || what == "execute"); !agreed) return agreed.error();
  auto api = context.api();
  auto root = api.post("/hub/migration/" + what, plan_body(plan));
  bool asked = true;
  while (root && (*root)["completed_at"].missing()) {
    if (has_stopped(*root))
      return command_failure(exit_code::failed, "plan " + printable(plan) + " has stopped; the node's log says why. Resume it with 'migrate " + what + "'");
    std::this_thread::sleep_for(between_looks);
    root = api.get("/hub/migration/" + encode_segment(plan));
    asked = false;
  }
  if (!root) return root.error();
  if (context.json()) {
    context.io.out << root->to_text() << '\n';
  } else {
    print_moves(context.io.out, (*root)[asked ? "details" : "collections"]);
    context.io.out << "plan " << printable(plan) << ": " << shown((*root)["phase"]) << '\n';
  }
  const bool refused = number((*root)["failed"]) + number((*root)["skipped"]) > 0;
  if (const auto moves = (*root)[asked ? "details" : "collections"]; what == "finish" && moves.is_array())
    for (const auto item : moves.as_array())  // a source that was kept
      if (const json_value move(item); text_of(move["status"]) == "completed" && move["error"].is_string()) return exit_code::failed;
  return what == "execute" && refused ? exit_code::failed : exit_code::ok;
}

}  // namespace waggle::ctl
