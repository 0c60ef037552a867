#include "tools/wagglectl/moves.hpp"

#include <CLI/CLI.hpp>
#include <chrono>
#include <thread>

#include "base/text_out.hpp"
#include "tools/wagglectl/json_access.hpp"
#include "tools/wagglectl/node_names.hpp"

namespace waggle::ctl {
namespace {
std::string number_in(json_value value) {
  std::uint64_t n = 0;
  value.get_uint64(n);
  return std::to_string(n);
}
}  // namespace

move_commands::move_commands(CLI::App& app) {
  drain_ = app.add_subcommand("drain", "Move leadership and replicas off a node, so that it can be stopped or removed");
  drain_->add_option("node", node_, "Node name or number, as shown by `members`")->required();
  auto* undo = drain_->add_flag("--undo", undo_, "Allow the node to lead and receive replicas again");
  add_groups_ = app.add_subcommand("add-groups", "Add replication groups, which `rebalance` then moves tenants into");
  add_groups_->add_option("--total", total_groups_, "Number of groups afterwards, including group 0")->required()->check(CLI::Range(1, 64));
  rebalance_ = app.add_subcommand("rebalance", "Distribute replicas evenly across the nodes, and tenants across added groups");
  auto* status = rebalance_->add_flag("--status", status_, "Show the progress without starting a rebalance");
  auto* pause = rebalance_->add_flag("--pause", pause_, "Pause the rebalance: start no further moves")->excludes(status);
  rebalance_->add_flag("--resume", resume_, "Resume a paused rebalance")->excludes(status)->excludes(pause);
  move_ = app.add_subcommand("move", "Move a tenant to a node, which becomes its leader");
  move_->add_option("tenant", tenant_, "Name or UUID of the tenant")->required()->type_name("UUID");
  move_->add_option("--to", node_, "Name or number of the destination node")->required();
  move_->add_flag("--with-shard", with_shard_, "Move the tenant's whole replication group, including its other tenants");
  move_->add_option("--replica", replica_, "With --with-shard, name or number of the node whose replica moves (default: the leader)");
  resync_ = app.add_subcommand("resync", "Rebuild a node's replicas from their leaders");
  resync_->add_option("node", node_, "Node name or number, as shown by `members`")->required();
  resync_->add_option("--shard", shard_, "Rebuild only this replication group, as shown by `shards`");
  for (auto* command : {drain_, rebalance_, move_, resync_}) {
    auto* no_wait = command->add_flag("--no-wait", no_wait_, "Return once the job has started");
    if (command == drain_) no_wait->excludes(undo);
  }
}

bool move_commands::parsed() const { return drain_->parsed() || rebalance_->parsed() || move_->parsed() || resync_->parsed() || add_groups_->parsed(); }

outcome<exit_code> move_commands::run(command_context& context) const {
  if (drain_->parsed()) return drain(context);
  if (add_groups_->parsed()) return add_groups(context);
  if (resync_->parsed()) return resync(context);
  return rebalance_->parsed() ? rebalance(context) : move(context);
}

outcome<exit_code> move_commands::follow(command_context& context, const question& ask, const std::function<std::string(json_value)>& left,
                                         const std::string& done) const {
  constexpr std::chrono::milliseconds pause{500};
  auto api = context.api();
  for (std::string told;;) {
    const auto root = ask(api);
    if (!root) return root.error();
    const auto now = left(*root);
    if (now.empty() || no_wait_) {
      if (const auto moved = (*root)["tenants_moved"]; now.empty() && moved.present() && number_in(moved) != "0")
        context.io.err << "tenants moved: " << number_in(moved) << '\n';
      context.io.out << (context.json() ? root->to_text() : now.empty() ? done : now) << '\n';
      return exit_code::ok;
    }
    if (now != told) context.io.err << now << '\n';
    told = now;
    std::this_thread::sleep_for(pause);
  }
}

outcome<exit_code> move_commands::drain(command_context& context) const {
  auto api = context.api();
  const auto node = resolve_node(api, node_);
  if (!node) return node.error();
  const auto name = "node " + printable(node_);
  const auto target = "/cluster/nodes/" + encode_segment(*node) + (undo_ ? "/undrain" : "/drain");
  const auto left = [&](json_value root) -> std::string {
    if (undo_ || text_of(root["status"]) == "removable") return "";
    if (const auto replicas = number_in(root["shards_to_move"]); replicas != "0") return name + " has " + replicas + " replicas to move";
    return name + " still leads; a handover waits for running jobs, such as backups, and for a replica that can take over";
  };
  return follow(context, [&](node_api& a) { return a.post(target, "{}"); }, left,
                undo_ ? name + " may lead and receive replicas again" : name + " is drained and can be stopped or removed");
}

outcome<exit_code> move_commands::add_groups(command_context& context) const {
  std::string body;
  json_writer(body).begin_object().member("total", total_groups_).end_object();
  auto api = context.api();
  const auto root = api.post("/cluster/groups", std::move(body));
  if (!root) return root.error();
  const auto line = "the cluster has " + number_in((*root)["total"]) + " replication groups; `wagglectl rebalance` moves tenants into new ones";
  context.io.out << (context.json() ? root->to_text() : line) << '\n';
  return exit_code::ok;
}

outcome<exit_code> move_commands::rebalance(command_context& context) const {
  auto api = context.api();
  if (!status_) {
    const bool dry_run = context.global.dry_run;
    std::string body;
    json_writer(body).begin_object().member("dry_run", dry_run).member("pause", pause_).member("resume", resume_).end_object();
    const auto root = api.post("/cluster/rebalance", std::move(body));
    if (!root) return root.error();
    if (dry_run || pause_) {
      if (context.json()) {
        context.io.out << root->to_text() << '\n';
        return exit_code::ok;
      }
      std::vector<std::vector<std::string>> rows;
      if (const auto moves = (*root)["moves"]; moves.is_array())
        for (const auto element : moves.as_array()) {
          const json_value move(element);
          const auto node = [&](std::string_view end) { return move[end].is_string() ? printable(std::string(text_of(move[end]))) : "-"; };
          rows.push_back({printable(std::string(text_of(move["shard_id"]))), node("from"), node("to")});
        }
      if (dry_run && !rows.empty()) print_table(context.io.out, {"SHARD", "FROM", "TO"}, rows);
      if (const auto tenants = number_in((*root)["tenants_to_move"]); dry_run && tenants != "0")
        context.io.out << tenants << " tenants would move\n";
      else if (rows.empty())
        context.io.out << (dry_run ? "nothing would move" : "paused: no further moves start") << '\n';
      return exit_code::ok;
    }
  }
  const auto left = [this](json_value root) -> std::string {
    const auto state = text_of(root["status"]);
    if (state != "running" && state != "paused") return "";
    auto line = std::string(state) + ": " + number_in(root["shards_moved"]) + " replicas moved, " + number_in(root["shards_to_move"]) + " to move";
    if (const auto tenants = number_in(root["tenants_to_move"]); tenants != "0") line += "; " + number_in(root["tenants_moved"]) + " tenants moved, " + tenants + " to move";
    if (root["reason"].is_string()) line += " (" + printable(std::string(text_of(root["reason"]))) + ")";
    return line;
  };
  const auto ask = [](node_api& a) -> outcome<json_value> {
    auto root = a.get("/cluster/rebalance/status");
    if (!root || text_of((*root)["status"]) != "completed" || number_in((*root)["tenants_failed"]) == "0") return root;
    return command_failure(exit_code::failed, number_in((*root)["tenants_failed"]) + " tenants did not move; run it again. " + printable(std::string(text_of((*root)["reason"]))));
  };
  if (!status_) return follow(context, ask, left, "replicas are distributed evenly");
  const auto root = api.get("/cluster/rebalance/status");
  if (!root) return root.error();
  const auto now = left(*root);
  context.io.out << (context.json() ? root->to_text() : now.empty() ? printable(std::string(text_of((*root)["status"]))) : now) << '\n';
  return exit_code::ok;
}

outcome<exit_code> move_commands::move(command_context& context) const {
  auto api = context.api();
  const auto node = resolve_node(api, node_);
  if (!node) return node.error();
  std::string body;
  json_writer w(body);
  w.begin_object().member("to", *node).member("with_shard", with_shard_);
  if (!replica_.empty()) {
    const auto replica = resolve_node(api, replica_);
    if (!replica) return replica.error();
    w.member("replica", *replica);
  }
  w.end_object();
  const auto begun = api.post("/cluster/tenants/" + encode_segment(tenant_) + "/move", std::move(body));
  if (!begun) return begun.error();
  const auto job = std::string(text_of((*begun)["job_id"]));
  const bool alone = job.starts_with("tenant-");
  const auto left = [alone](json_value root) -> std::string {
    if (text_of(root["state"]) == "completed") return "";
    return alone ? "moving" : "moving its replication group: " + number_in(root["operations_done"]) + " of " + number_in(root["operations_total"]) + " log entries";
  };
  const auto ask = [&](node_api& a) -> outcome<json_value> {
    auto root = a.get("/cluster/migrations/" + encode_segment(job));
    if (!root || text_of((*root)["state"]) != "failed") return root;
    return command_failure(exit_code::failed, "the tenant was not moved: " + printable(std::string(text_of((*root)["reason"]))));
  };
  return follow(context, ask, left, "node " + printable(node_) + (alone ? " leads the tenant" : " leads the tenant's replication group"));
}

outcome<exit_code> move_commands::resync(command_context& context) const {
  std::string body;
  json_writer w(body);
  w.begin_object();
  if (!shard_.empty()) w.member("shard_id", shard_);
  w.end_object();
  auto api = context.api();
  const auto node = resolve_node(api, node_);
  if (!node) return node.error();
  const auto begun = api.post("/cluster/replicas/" + encode_segment(*node) + "/resync", std::move(body));
  if (!begun) return begun.error();
  const auto job = std::string(text_of((*begun)["job_id"]));
  const auto left = [](json_value root) -> std::string {
    return text_of(root["state"]) == "completed" ? "" : "copying: " + number_in(root["shards_left"]) + " replication groups left";
  };
  return follow(context, [&](node_api& a) { return a.get("/cluster/migrations/" + encode_segment(job)); }, left,
                "node " + printable(node_) + " has rebuilt its replicas");
}

}  // namespace waggle::ctl
