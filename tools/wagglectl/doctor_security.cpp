#include "tools/wagglectl/doctor_security.hpp"

#include "tools/wagglectl/json_fields.hpp"

namespace waggle::ctl {
namespace {

finding judge_unsettled_account(json_value account) {
  const auto kind = shown(account["kind"]);
  const auto named = kind + " " + shown(account["id"]);
  auto detail = kind == "key" ? named + " (" + shown(account["name"]) + ")" : named;
  detail += shown(account["state"]) == "locked" ? " is from single-tenant mode and gets 403"
                                                : " can act for every tenant, but may be from single-tenant mode";
  return {"accounts", verdict::fault, detail,
          "run `wagglectl accounts settle " + named + "` with --tenant UUID, --operator or --remove"};
}

finding judge_unsafe_setting(json_value setting) {
  const auto key = shown(setting["key"]) + ": ";
  return {"settings", verdict::warning, key + shown(setting["risk"]), key + shown(setting["remedy"])};
}

void judge_each(const outcome<json_value>& response, std::string_view member, finding (*judge)(json_value),
                const finding& if_none, std::vector<finding>& out) {
  if (!response || !(*response)[member].is_array()) {
    const command_failure no_list(exit_code::failed, "the response has no list");
    out.push_back(not_checked(if_none.check, response ? no_list : response.error()));
    return;
  }
  const auto before = out.size();
  const auto list = (*response)[member];
  for (const auto item : list.as_array()) out.push_back(judge(json_value(item)));
  if (out.size() == before) out.push_back(if_none);
}

}  // namespace

finding not_checked(const std::string& check, const command_failure& why) {
  if (why.code == exit_code::not_found) return {check, verdict::skipped, "not in this node's mode or release", ""};
  if (why.code == exit_code::auth)
    return {check, verdict::skipped, "only an operator may see them", "use an operator's credential"};
  return {check, verdict::warning, "not checked: " + printable(why.message),
          "run doctor again when the node is healthy"};
}

void examine_security(node_api& api, std::vector<finding>& out) {
  judge_each(api.get("/auth/unsettled"), "accounts", judge_unsettled_account,
             {"accounts", verdict::ok, "each has a tenant or an operator's grant", ""}, out);
  judge_each(api.get("/cluster/security"), "unsafe_settings", judge_unsafe_setting,
             {"settings", verdict::ok, "no unsafe setting for signatures, leases or MCP", ""}, out);
}

}  // namespace waggle::ctl
