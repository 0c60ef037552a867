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

void examine_unsettled_accounts(node_api& api, std::vector<finding>& out) {
  const auto response = api.get("/auth/unsettled");
  if (!response || !(*response)["accounts"].is_array()) {
    const command_failure no_list(exit_code::failed, "the response has no list");
    out.push_back(not_checked("accounts", response ? no_list : response.error()));
    return;
  }
  const auto list = (*response)["accounts"];
  for (const auto item : list.as_array()) out.push_back(judge_unsettled_account(json_value(item)));
  if (list.size() == 0) out.push_back({"accounts", verdict::ok, "each has a tenant or an operator's grant", ""});
}

/// Appends the operators among the users or keys of a listing.
void add_operators(json_value accounts, std::vector<std::string>& names) {
  if (!accounts.is_array()) return;
  for (const auto item : accounts.as_array()) {
    const json_value account(item);
    if (!account["operator"].is_bool() || !account["operator"].as_bool()) continue;
    if (account["username"].present())
      names.push_back("user " + shown(account["username"]));
    else if (shown(account["rotation_status"]) != "expired")
      names.push_back("key " + shown(account["id"]) + " (" + shown(account["name"]) + ")");
  }
}

finding examine_operators(node_api& api) {
  std::vector<std::string> names;
  for (const std::string kind : {"users", "keys"}) {
    const auto response = api.get("/auth/" + kind);
    if (!response) return not_checked("operators", response.error());
    add_operators((*response)[kind], names);
  }
  if (names.empty()) return {"operators", verdict::skipped, "no local account acts for other tenants", ""};
  std::string detail;
  for (const auto& name : names) detail.append(detail.empty() ? "" : ", ").append(name);
  return {"operators", verdict::ok, detail + " can act for every tenant",
          names.size() == 1
              ? ""
              : "if one should not, run `wagglectl accounts settle` for it with --tenant UUID or --remove"};
}

void examine_oauth(node_api& api, std::vector<finding>& out) {
  constexpr std::size_t error_bytes_max = 1000;
  if (!api.get("/.well-known/oauth-protected-resource")) return;
  const auto health = api.get("/cluster/health");
  if (!health)
    out.push_back(not_checked("oauth", health.error()));
  else if (const auto error = (*health)["oauth_error"]; error.is_string())
    out.push_back({"oauth", verdict::fault, printable(error.as_string(), error_bytes_max),
                   "check mcp.oauth.issuer, and that the node can reach it; keys fetched earlier stay in use"});
  else
    out.push_back({"oauth", verdict::ok, "the node reports no failure to fetch the issuer's keys", ""});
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
  examine_unsettled_accounts(api, out);
  out.push_back(examine_operators(api));
  examine_oauth(api, out);
}

}  // namespace waggle::ctl
