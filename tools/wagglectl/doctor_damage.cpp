#include "tools/wagglectl/doctor_damage.hpp"

#include "tools/wagglectl/doctor_security.hpp"
#include "tools/wagglectl/json_access.hpp"
#include "tools/wagglectl/json_fields.hpp"

namespace waggle::ctl {
namespace {

std::vector<json_value> items_of_list(json_value list) {
  std::vector<json_value> items;
  if (list.is_array())
    for (const auto item : list.as_array()) items.emplace_back(item);
  return items;
}

std::string damage_remedy(json_value report, bool has_peers) {
  const std::string runbook = "; see docs/operations/runbooks.md#";
  const auto kind = shown(report["kind"]);
  if (kind == "corrupt_file") return "check the disk, and run `wagglectl scrub`" + runbook + "a-node-reports-damage";
  const std::string first = has_peers ? "wait for the repair from a replica. If none has the data, " : "";
  if (kind == "store" && report["tenant"].is_string())
    return first + "restore the tenant" + runbook + "a-tenant-is-quarantined";
  if (kind == "store") return first + "restore the node" + runbook + "the-store-is-damaged";
  const auto tenant = shown(report["tenant"]);
  const bool has_tenant = tenant.find_first_not_of("0-") != std::string::npos;
  if (text_of(report["collection"]) == ":graph")
    return first +
           "set the graph's damaged embeddings again and recreate its vector indexes, or run `wagglectl backup " +
           (has_tenant ? "--user " + tenant + " " : "") + "restore ID --overwrite --collections :graph`" + runbook +
           "vectors-of-the-graph-are-damaged";
  if (!report["collection"].is_string())
    return first + "find the distributed collection whose searches fail, which this node cannot name" + runbook +
           "a-node-reports-damage";
  auto command = "wagglectl collections lost " + shown(report["collection"]);
  if (has_tenant) command += " --tenant " + tenant;
  return first + "overwrite or delete the points that `" + command + "` lists" +
         (kind == "quarantined" ? ", and delete the snapshots that hold them" : ", or restore a backup") + runbook +
         "vectors-are-damaged";
}

void judge_node_damage(json_value node, bool has_peers, std::vector<finding>& out) {
  const auto where = "node " + shown(node["name"]) + ": ";
  if (!node["answered"].as_bool())
    out.push_back({"damage", verdict::skipped, where + "it is down or runs an earlier release", ""});
  for (const auto group : items_of_list(node["stalled_groups"]))
    out.push_back({"damage", verdict::fault, where + "replication group " + shown(group) + " applies no writes",
                   "read that node's log; see docs/operations/runbooks.md#a-group-applies-nothing"});
  const auto reports = items_of_list(node["damage"]);
  for (const auto report : reports) {
    auto detail = where + shown(report["kind"]);
    for (const auto* name : {"tenant", "collection", "file"})
      if (report[name].is_string())
        detail.append(", ").append(name).append(" ").append(printable(text_of(report[name])));
    if (!text_of(report["detail"]).empty()) detail.append(": ").append(printable(text_of(report["detail"])));
    out.push_back({"damage", verdict::fault, detail, damage_remedy(report, has_peers)});
  }
  if (const auto total = number_of(node["total"]); total > reports.size())
    out.push_back({"damage", verdict::fault, where + std::to_string(total - reports.size()) + " more reports",
                   "replace the disk"});
}

}  // namespace

void examine_damage(node_api& api, std::vector<finding>& out) {
  const auto response = api.get("/cluster/damage");
  const auto nodes = items_of_list(response ? (*response)["nodes"] : json_value());
  const auto before = out.size();
  if (nodes.empty())
    out.push_back(not_checked(
        "damage", response ? command_failure(exit_code::failed, "the response has no nodes") : response.error()));
  for (const auto node : nodes) judge_node_damage(node, nodes.size() > 1, out);
  if (out.size() == before) out.push_back({"damage", verdict::ok, "no node knows of any", ""});
}

}  // namespace waggle::ctl
