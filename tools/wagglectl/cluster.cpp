#include "tools/wagglectl/cluster.hpp"

#include <CLI/CLI.hpp>

#include "base/text_out.hpp"
#include "cluster/control/recovery.hpp"
#include "tools/wagglectl/duration_option.hpp"
#include "tools/wagglectl/json_access.hpp"
#include "tools/wagglectl/json_fields.hpp"
#include "tools/wagglectl/node_names.hpp"
#include "tools/wagglectl/unlock.hpp"

namespace waggle::ctl {
namespace {
/// Prints the answer as it is, or one line about it.
outcome<exit_code> tell(command_context& context, const outcome<json_value>& root, const std::string& line) {
  if (!root) return root.error();
  context.io.out << (context.json() ? root->to_text() : line) << '\n';
  return exit_code::ok;
}
}  // namespace

cluster_commands::cluster_commands(CLI::App& app) : archive_(app), backups_(app) {
  members_ = app.add_subcommand("members", "List the nodes of the cluster");
  shards_ = app.add_subcommand("shards", "List the replication groups with their replicas and leaders");
  shards_->add_option("--tenant", tenant_, "Show only this tenant's primary group")->type_name("UUID");
  auto* token = app.add_subcommand("token", "Manage join tokens");
  token->require_subcommand(1);
  token->fallthrough();
  token_ = token->add_subcommand("create", "Create a single-use join token");
  token_->fallthrough();
  token_->add_option("--ttl", ttl_seconds_, "Lifetime of the token: seconds, or a duration such as 1h; at most 7d")
      ->transform(as_seconds())->check(CLI::Range(1, 7 * 86400))->capture_default_str();
  remove_ = app.add_subcommand("remove", "Remove a node from the cluster and keep its data directory");
  remove_->add_option("node", node_, "Node name or number, as shown by `members`")->required();
  remove_->add_flag("--force", force_, "Remove the node even if it has a replication group's last good replica");
  failover_ = app.add_subcommand("failover", "Transfer leadership to a node");
  failover_->add_option("--replica", node_, "Node name or number, as shown by `members`")->required();
  recover_ = app.add_subcommand("recover", "Turn a stopped node into a single-node cluster after permanent loss of quorum");
  recover_->add_option("--data-dir", data_dir_, "The node's data directory")->type_name("FILE")->required();
}

bool cluster_commands::parsed() const {
  return archive_.parsed() || backups_.parsed() || members_->parsed() || shards_->parsed() || token_->parsed() || remove_->parsed() || failover_->parsed() || recover_->parsed();
}

outcome<exit_code> cluster_commands::run(command_context& context) const {
  if (archive_.parsed()) return archive_.run(context);
  if (backups_.parsed()) return backups_.run(context);
  if (members_->parsed()) return members(context);
  if (shards_->parsed()) return shards(context);
  if (token_->parsed()) return create_token(context);
  if (recover_->parsed()) return recover(context);
  return remove_->parsed() ? remove(context) : failover(context);
}

outcome<exit_code> cluster_commands::members(command_context& context) const {
  auto api = context.api();
  const auto root = api.get("/cluster/nodes");
  if (!root) return root.error();
  if (context.json()) return tell(context, root, "");
  const auto list = (*root)["nodes"];
  if (!list.is_array()) return command_failure(exit_code::failed, "The node's answer has no list of nodes");
  std::vector<std::vector<std::string>> rows;
  for (const auto item : list.as_array()) {
    const json_value n(item);
    rows.push_back({shown(n["id"]), shown(n["name"]), shown(n["address"]) + ":" + shown(n["grpc_port"]), shown(n["status"]),
                    shown(n["role"]), shown(n["shard_count"]), shown(n["lag_operations"]), shown(n["metadata"]["version"]),
                    shown(n["zone"]), !n["voter"].is_bool() ? "-" : n["voter"].as_bool() ? "yes" : "no"});
  }
  print_table(context.io.out, {"NODE", "NAME", "ADDRESS", "STATUS", "ROLE", "SHARDS", "LAG", "VERSION", "ZONE", "VOTER"}, rows);
  return exit_code::ok;
}

outcome<exit_code> cluster_commands::shards(command_context& context) const {
  auto api = context.api();
  const auto root = api.get("/cluster/shard-distribution" + (tenant_.empty() ? "" : "?tenant_id=" + encode_segment(tenant_)));
  if (!root) return root.error();
  if (context.json()) return tell(context, root, "");
  const auto list = (*root)["shard_to_node"];
  if (!list.is_array()) return command_failure(exit_code::failed, "The node's answer has no list of replication groups");
  std::vector<std::vector<std::string>> rows;
  for (const auto item : list.as_array()) {
    const json_value s(item);
    rows.push_back({shown(s["shard_id"]), shown(s["node_id"]), shown(s["role"]), shown(s["epoch"])});
  }
  print_table(context.io.out, {"SHARD", "NODE", "ROLE", "EPOCH"}, rows);
  return exit_code::ok;
}

outcome<exit_code> cluster_commands::create_token(command_context& context) const {
  std::string body;
  json_writer(body).begin_object().member("ttl_seconds", ttl_seconds_).end_object();
  auto api = context.api();
  const auto root = api.post("/cluster/tokens", std::move(body));
  return tell(context, root, root ? std::string(text_of((*root)["token"])) : "");
}

outcome<exit_code> cluster_commands::remove(command_context& context) const {
  auto api = context.api();
  const auto node = resolve_node(api, node_);
  if (!node) return node.error();
  if (context.global.dry_run) {
    context.io.out << "would remove node " << printable(node_) << '\n';
    return exit_code::ok;
  }
  if (auto agreed = confirm(context.io, "Remove node " + printable(node_) + " from the cluster", context.global.yes); !agreed)
    return agreed.error();
  const auto root = api.del("/cluster/nodes/" + encode_segment(*node) + (force_ ? "?force=true" : ""));
  return tell(context, root, "node " + printable(node_) + " was removed");
}

outcome<exit_code> cluster_commands::failover(command_context& context) const {
  auto api = context.api();
  const auto node = resolve_node(api, node_);
  if (!node) return node.error();
  std::string body;
  json_writer(body).begin_object().member("replica_id", *node).end_object();
  const auto root = api.post("/cluster/failover", std::move(body));
  return tell(context, root, "node " + printable(node_) + " is the leader");
}

outcome<exit_code> cluster_commands::recover(command_context& context) const {
  const auto failed = [](const failure& why) {
    return command_failure(why.code == ec::conflict ? exit_code::conflict : why.code == ec::not_found ? exit_code::not_found : exit_code::failed,
                           printable(why.message.empty() ? why.log_text : why.message));
  };
  if (const auto open = unlock_stopped(data_dir_); !open) return open.error();
  auto found = look_at_survivor(data_dir_);
  if (!found) return failed(found.error());
  auto& err = context.io.err;
  if (!context.json()) {
    err << "Node " << found->member << ". Its log ends ";
    std::string lacks;
    for (std::size_t shard = 0; shard < found->ends.size(); ++shard) {
      const auto& end = found->ends[shard];
      if (end.index == 0)
        lacks += " " + std::to_string(shard);
      else
        err << (shard > 0 ? ", " : "") << "in replication group " << shard << " with entry " << end.index << " of term " << end.term;
    }
    if (!lacks.empty()) err << ".\nIt has no replica of these replication groups, whose tenants' data will be lost:" << lacks;
    err << ".\nChoose the node whose logs are newest, comparing terms first; if they tie, any will do. If no node is newest in every group, each choice loses some writes.\n"
        << "Writes acknowledged after these entries are lost. " << (context.global.dry_run ? "This dry run changes nothing. Recovery would remove" : "Recovery removes")
        << " these nodes permanently; never start them with their old data again:\n";
    for (const auto& other : found->others) err << "  " << other.id << "  " << printable(other.name) << "  " << printable(other.address) << '\n';
  }
  if (!context.global.dry_run) {
    if (auto agreed = confirm(context.io, "Turn this node into a single-node cluster", context.global.yes); !agreed) return agreed.error();
    found = go_on_alone(data_dir_);
    if (!found) return failed(found.error());
  }
  if (context.json()) {
    std::string text;
    json_writer w(text);
    w.begin_object().member("node", found->member).member("done", !context.global.dry_run).key("log_ends").begin_array();
    for (const auto& end : found->ends) w.begin_object().member("term", end.term).member("log_index", end.index).end_object();
    w.end_array().key("removed").begin_array();
    for (const auto& other : found->others) w.value(other.id);
    w.end_array().end_object();
    context.io.out << text << '\n';
  } else if (!context.global.dry_run) {
    context.io.out << "node " << found->member << " is now a single-node cluster; start it, then join other nodes with empty data directories\n";
  }
  return exit_code::ok;
}

}  // namespace waggle::ctl
